"""Calls tools through the protocol's Python SDK, and prints the results. Usage: mcp-client.py CALLS_JSON COMMAND..."""
import asyncio
import json
import sys

from mcp import Client, StdioServerParameters
from mcp.client.stdio import stdio_client


async def main():
    calls, command, *args = sys.argv[1:]
    async with Client(stdio_client(StdioServerParameters(command=command, args=args))) as client:
        results = [await client.call_tool(name, arguments) for name, arguments in json.loads(calls)]
    print(json.dumps([result.model_dump(mode="json", by_alias=True) for result in results]))


asyncio.run(main())
