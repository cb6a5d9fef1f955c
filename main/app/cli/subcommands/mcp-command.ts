import type { StandaloneCommand } from "../definition";

export const mcpCommand: StandaloneCommand = {
  name: "mcp",
  arguments: "",
  options: [],
  examples: ["mcp", "mcp --server ops-1"],
  access: "none",
  acceptsServer: true,
  run: async (output, _args, options) => {
    // The core is loaded now, because an upgrade may replace its files before the first call.
    const [{ serveMcp }, { loadAllParts }] = await Promise.all([
      import("../mcp/mcp-server"),
      import("../../core/load-parts"),
      import("../run-with-core"),
      import("../open-core"),
      import("../start-core"),
    ]);
    await loadAllParts();
    return serveMcp(output, options);
  },
};
