import java.nio.file.*;
import java.util.*;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.replication.ReplicationPeerConfig;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Stands in for the HBase shell, which is in no artifact. Each argument is one command, so that a series needs one JVM:
 *   hbase LabClient 'create orders 6' 'put orders 100' 'count orders'
 */
public class LabClient {
  private static final byte[] FAMILY = Bytes.toBytes("f");

  public static void main(String[] commands) throws Exception {
    try (Connection connection = ConnectionFactory.createConnection(); Admin admin = connection.getAdmin()) {
      for (String command : commands) run(connection, admin, command.split(" "));
    }
  }

  private static void run(Connection connection, Admin admin, String[] words) throws Exception {
    switch (words[0]) {
      case "create" -> create(admin, TableName.valueOf(words[1]), Integer.parseInt(words[2]));
      case "put" -> put(connection.getTable(TableName.valueOf(words[1])), Integer.parseInt(words[2]), words.length > 3 ? Integer.parseInt(words[3]) : 10);
      case "write" -> writeUntilStopped(connection.getTable(TableName.valueOf(words[1])), Path.of(words[2]));
      case "check" -> check(connection.getTable(TableName.valueOf(words[1])), Path.of(words[2]));
      case "count" -> System.out.println(readKeys(connection.getTable(TableName.valueOf(words[1]))).size() + " rows");
      case "flush" -> admin.flush(TableName.valueOf(words[1]));
      case "disable" -> admin.disableTable(TableName.valueOf(words[1]));
      case "enable" -> admin.enableTable(TableName.valueOf(words[1]));
      case "balancer" -> admin.balancerSwitch(words[1].equals("on"), true);
      case "unassign" -> admin.unassign(getRegion(admin, words).getRegionName());
      case "forget" -> connection.getTable(TableName.META_TABLE_NAME).delete(new Delete(getRegion(admin, words).getRegionName()));
      case "peer" -> admin.addReplicationPeer(words[1], ReplicationPeerConfig.newBuilder().setClusterKey(words[2]).build(), words[3].equals("on"));
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private static RegionInfo getRegion(Admin admin, String[] words) throws Exception {
    return admin.getRegions(TableName.valueOf(words[1])).get(Integer.parseInt(words[2]));
  }

  private static void create(Admin admin, TableName table, int regions) throws Exception {
    byte[][] splits = new byte[regions - 1][];
    for (int at = 1; at < regions; at++) splits[at - 1] = Bytes.toBytes(String.format("%02d", at * 100 / regions));
    ColumnFamilyDescriptor family = ColumnFamilyDescriptorBuilder.newBuilder(FAMILY).setScope(1).build();
    admin.createTable(TableDescriptorBuilder.newBuilder(table).setColumnFamily(family).build(), splits);
  }

  /** Consecutive rows go to different regions. */
  private static Put buildRow(int number, int bytes) {
    return new Put(Bytes.toBytes(String.format("%02d-%d", number * 37 % 100, number))).addColumn(FAMILY, FAMILY, new byte[bytes]);
  }

  private static void put(Table table, int rows, int bytes) throws Exception {
    for (int number = 0; number < rows; number++) table.put(buildRow(number, bytes));
  }

  /** Appends each acknowledged key to the file, and ends when FILE.stop exists. A failed write ends it with an error. */
  private static void writeUntilStopped(Table table, Path acknowledged) throws Exception {
    long longestMs = 0;
    int number = 0;
    for (; !Files.exists(Path.of(acknowledged + ".stop")); number++, Thread.sleep(50)) {
      Put row = buildRow(1_000_000 + number, 10);
      long startedMs = System.currentTimeMillis();
      table.put(row);
      longestMs = Math.max(longestMs, System.currentTimeMillis() - startedMs);
      Files.writeString(acknowledged, Bytes.toString(row.getRow()) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
    System.out.println(number + " written, the slowest in " + longestMs + " ms");
  }

  private static void check(Table table, Path acknowledged) throws Exception {
    Set<String> missing = new HashSet<>(Files.readAllLines(acknowledged));
    int expected = missing.size();
    missing.removeAll(readKeys(table));
    System.out.println(expected + " acknowledged, " + missing.size() + " missing");
  }

  private static Set<String> readKeys(Table table) throws Exception {
    Set<String> keys = new HashSet<>();
    for (Result row : table.getScanner(new Scan())) keys.add(Bytes.toString(row.getRow()));
    return keys;
  }
}
