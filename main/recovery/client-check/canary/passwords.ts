// The canary's password is kept in the cluster, where only an administrator can read it, so that every process finds it.
import { z } from "zod";
import { canaryName, type CanaryRoute } from "../../../engines/api/clients";
import type { ServiceCall } from "../../../remote/probe/probe";
import type { ServicePasswordProvider } from "../../../remote/probe/wire/service-login";

type Sources = NonNullable<Extract<CanaryRoute, { kind: "open" }>["passwordSources"]>;

const rowsSchema = z.array(z.object({ secret: z.string() }));

/** Any other account gets a password that has worked in this cluster. Nobody is asked for one. */
export function provideCanaryPassword(
  others: ServicePasswordProvider,
  listSources: () => Sources,
  call: (node: string, call: ServiceCall) => Promise<string>,
): ServicePasswordProvider {
  let known: Promise<string | null> | null = null;

  /** Throws the first source's error if none can be read. */
  async function fetchPassword(): Promise<string | null> {
    const errors: unknown[] = [];
    for (const source of listSources())
      try {
        return rowsSchema.safeParse(JSON.parse(await call(source.node, source.call))).data?.[0]?.secret ?? null;
      } catch (error) {
        errors.push(error);
      }
    if (errors.length > 0) throw errors[0];
    return null;
  }

  return {
    take: async (node, login) => {
      if (login.user !== canaryName || listSources().length === 0) return others.take(node, login);
      known ??= fetchPassword();
      const secret = await known.catch((error: unknown) => {
        known = null;
        throw new PasswordUnreadError(error);
      });
      return { secret, settle: (isRight) => void ((isRight === false || secret === null) && (known = null)) };
    },
  };
}

/** Says nothing about what clients get, whatever the cause. */
export class PasswordUnreadError extends Error {
  constructor(cause: unknown) {
    super("the canary's password could not be read", { cause });
    this.name = "PasswordUnreadError";
  }
}
