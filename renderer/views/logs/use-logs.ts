import { useEffect, useState } from "react";
import type { Logs } from "../../../contract/model/logs";
import { request } from "../../api";
import { ask } from "../../state/store";
import { followed } from "./logs-model";

/** Between an answer and the next question. */
const againMs = 2_000;
const mostLines = 2_000;

export interface FollowedLogs {
  /** Null until they were read. */
  readonly logs: Logs | null;
  readonly isReading: boolean;
  readonly readAgain: () => void;
  /** How often all were read anew. */
  readonly readings: number;
}

/** The last lines of all members and those around `atMs`, and while `isLive` what they write from then on. Nothing is asked once the page is left. */
export function useLogs(clusterId: string, isLive: boolean, atMs: number | null): FollowedLogs {
  const [logs, setLogs] = useState<Logs | null>(null);
  const [isReading, setReading] = useState(true);
  /** Counts what a person asked for; the first reading is asked for by opening the page. */
  const [turn, setTurn] = useState(1);
  const [readings, setReadings] = useState(0);
  useEffect(() => {
    let isGone = false;
    void ask(request("logs:read", { clusterId, mostLines, ...(atMs !== null && { atMs }) })).then((answer) => {
      if (isGone) return;
      if (answer !== null) {
        setLogs(answer);
        setReadings((count) => count + 1);
      }
      setReading(false);
    });
    return () => {
      isGone = true;
    };
  }, [clusterId, atMs, turn]);
  useEffect(() => {
    if (!isLive || isReading || logs === null) return;
    let isGone = false;
    const after = logs.sources.flatMap(({ cursor }) => cursor ?? []);
    const timer = setTimeout(() => {
      void request("logs:read", { clusterId, mostLines, after }).then((reply) => {
        // A refusal is no news: the next answer tells what came meanwhile.
        if (!isGone) setLogs(reply.ok ? followed(logs, reply.value) : { ...logs });
      });
    }, againMs);
    return () => {
      isGone = true;
      clearTimeout(timer);
    };
  }, [clusterId, isLive, isReading, logs]);
  return {
    logs,
    isReading,
    readings,
    readAgain: () => {
      setReading(true);
      setTurn(turn + 1);
    },
  };
}
