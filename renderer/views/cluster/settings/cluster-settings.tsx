import { Button, Modal, Stack, Tabs } from "@mantine/core";
import { IconSettings } from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import { useWords } from "../../../i18n/words";
import { DiscoveryActions } from "../../add-cluster/discover-again";
import { CertificateList } from "./certificate-list";
import { MemberSettingsForm } from "./member-settings-form";
import { NameAndEnd } from "./name-and-end";

interface Props {
  readonly clusterId: string;
  readonly engine: string;
  readonly name: string;
}

const parts = ["members", "certificates", "cluster"] as const;

/** A button that opens the settings dialog of a saved cluster. */
export function ClusterSettings({ clusterId, engine, name }: Props): ReactElement {
  const { word } = useWords();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button
        variant="default"
        leftSection={<IconSettings size={16} aria-hidden />}
        aria-label={word("ui/correct.title", { name })}
        onClick={() => setOpen(true)}
      >
        {word("ui/correct")}
      </Button>
      <Modal
        opened={isOpen}
        onClose={() => setOpen(false)}
        title={word("ui/correct.title", { name })}
        size="xl"
        closeButtonProps={{ "aria-label": word("ui/close") }}
      >
        <Tabs defaultValue="members" keepMounted={false}>
          <Tabs.List mb="md">
            {parts.map((part) => (
              <Tabs.Tab key={part} value={part}>
                {word(`ui/correct.${part}`)}
              </Tabs.Tab>
            ))}
          </Tabs.List>
          <Tabs.Panel value="members">
            <Stack>
              <DiscoveryActions clusterId={clusterId} onSaved={() => setOpen(false)} />
              <MemberSettingsForm clusterId={clusterId} engine={engine} />
            </Stack>
          </Tabs.Panel>
          <Tabs.Panel value="certificates">
            <CertificateList clusterId={clusterId} name={name} />
          </Tabs.Panel>
          <Tabs.Panel value="cluster">
            <NameAndEnd clusterId={clusterId} name={name} close={() => setOpen(false)} />
          </Tabs.Panel>
        </Tabs>
      </Modal>
    </>
  );
}
