import { expect, it } from "vitest";
import { parseChannels } from "../../../../main/engines/mysql/reading/channels";

const stoppedChannel = {
  Connection_name: "",
  Master_Host: "db1",
  Master_Port: "3306",
  Master_User: "repl",
  Master_SSL_Allowed: "No",
  Master_Server_Id: "0",
  Connect_Retry: "60",
  Slave_IO_Running: "No",
  Slave_SQL_Running: "No",
  Last_IO_Errno: "0",
  Last_SQL_Errno: "0",
  Using_Gtid: "Slave_Pos",
  Gtid_IO_Pos: "",
  Master_Log_File: "binlog.000001",
  Read_Master_Log_Pos: "9000",
  Relay_Master_Log_File: "binlog.000001",
  Exec_Master_Log_Pos: "1701",
  Seconds_Behind_Master: null,
  SQL_Delay: "0",
  Until_Condition: "None",
};

// A failover takes the read position as proof that the replica has the end of a stopped primary's binary log.
it.each([
  ["did not open", "relay.000002", "0", true, 1_701],
  ["is open, with the threads stopped", "relay.000002", "2575", false, 9_000],
  ["has been reset", "", "0", false, 9_000],
])("reads a channel whose relay log %s", (_what, file, space, isRelayLogUnopened, offsetBytes) => {
  const response = JSON.stringify([{ ...stoppedChannel, Relay_Log_File: file, Relay_Log_Space: space }]);
  expect(parseChannels(response)).toMatchObject([{ isRelayLogUnopened, readPosition: { offsetBytes } }]);
});
