import { z } from "zod";
import { figureSchema } from "./figure";
import type { NamedFigure } from "./health";

/** From the one that gives to the one that receives. */
const linkSchema = z.object({
  from: z.string(),
  to: z.string(),
  /** `cut`: it is known that nothing arrives. */
  state: z.enum(["flows", "cut", "unknown"]),
  /** What has not arrived yet. */
  lag: figureSchema.nullable(),
});
export type Link = z.infer<typeof linkSchema>;

/** How an engine wants its cluster drawn. */
export const drawingSchema = z.object({
  /** Names of the figures that stand under a member's name. */
  figures: z.array(z.string()),
  /** What belongs together, under a name or a message code. Members of no part are joined by what the engine's tables tell. */
  parts: z.array(z.object({ title: z.string(), members: z.array(z.string()), links: z.array(linkSchema) })),
});
export type Drawing = z.infer<typeof drawingSchema>;

export interface TopologyGroup {
  readonly title: string | null;
  readonly members: readonly {
    readonly member: string;
    readonly figures: readonly NamedFigure[];
    /** It would take over from the one that leads, or does now. */
    readonly isSuccessor: boolean;
  }[];
  /** Both ends are in the group. */
  readonly links: readonly Link[];
}

/** Who copies from whom, as it is drawn. */
export interface Topology {
  readonly groups: readonly TopologyGroup[];
}
