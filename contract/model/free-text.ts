import { z } from "zod";
import { redact } from "../logic/redact";

/** A reason or note. It is cleaned whenever it is parsed: in a request, and in data that an earlier version stored as typed. */
export const freeTextSchema = z.string().overwrite(redact);
