// The tables, workloads and mistakes of a restore's round, in each family's SQL.

export type MistakeName =
  | "drop"
  | "drop-with-namesake"
  | "truncate"
  | "delete"
  | "batches"
  | "cascade"
  | "drop-database";

export interface Dialect {
  readonly createDatabase: (name: string, variant: number) => string;
  /** `payments` refers to `orders`, and the account `app` may use both. */
  readonly createTables: string;
  readonly fill: (count: number) => string;
  /** Work whose result depends on the time zone, with an application's small deletes. */
  readonly work: (count: number) => string;
  /** Prints the rows of a table with whatever else must come back. */
  readonly describe: (table: string) => string;
  readonly drop: (tables: readonly string[]) => string;
  /** The tables that each mistake takes follow its statements. */
  readonly mistakes: (
    database: string,
    batchRows: number,
  ) => Readonly<Record<MistakeName, readonly [string, ...string[]]>>;
}

const batchCount = 8;
const repeat = (count: number, build: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => build(index)).join("\n");
const deleteInBatches = (rows: number): string =>
  repeat(
    batchCount,
    (index) => `DELETE FROM orders WHERE id > ${100 + index * rows} AND id <= ${100 + (index + 1) * rows};`,
  );
const due = "'2027-03-01 09:00:00'";

export const postgres: Dialect = {
  createDatabase: (name, variant) =>
    `CREATE DATABASE ${name} OWNER app TEMPLATE template0 LOCALE 'C' ENCODING '${["UTF8", "UTF8", "LATIN1", "SQL_ASCII"][variant % 4]}'`,
  createTables: `SET ROLE app;
CREATE TABLE orders (id serial PRIMARY KEY, note text, made timestamp DEFAULT now(), due timestamptz);
CREATE TABLE payments (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE);
GRANT SELECT ON orders TO reader;`,
  fill: (
    count,
  ) => `INSERT INTO orders (note, due) SELECT 'M' || md5(n::text), ${due} FROM generate_series(1, ${count}) n;
INSERT INTO orders (note) VALUES ('Müller');
INSERT INTO payments SELECT id, id FROM orders WHERE id BETWEEN 50 AND 100;`,
  work: (count) =>
    repeat(
      count,
      (index) => `INSERT INTO orders (note, due) VALUES ('late ${index}', ${due});
UPDATE orders SET made = now() WHERE id = ${index + 20}; DELETE FROM orders WHERE id = ${index + 1};`,
    ),
  describe: (table) => `SELECT count(*), sum(hashtext(t::text)) FROM ${table} t;
SELECT relowner::regrole, relacl FROM pg_class WHERE oid = '${table}'::regclass; SELECT last_value >= (SELECT max(id) FROM orders) FROM orders_id_seq;`,
  drop: (tables) => `DROP TABLE ${tables.join()} CASCADE`,
  mistakes: (database, batchRows) => ({
    drop: ["DROP TABLE orders, payments", "orders", "payments"],
    "drop-with-namesake": [
      "CREATE SCHEMA staging; CREATE TABLE staging.orders AS SELECT 1 n; DROP TABLE public.orders, payments",
      "orders",
      "payments",
    ],
    truncate: ["TRUNCATE orders CASCADE", "orders", "payments"],
    delete: ["DELETE FROM orders WHERE id > 100", "orders"],
    batches: [deleteInBatches(batchRows), "orders"],
    cascade: ["DELETE FROM orders WHERE id > 60", "orders", "payments"],
    "drop-database": [`\\c postgres\nDROP DATABASE ${database} WITH (FORCE)`, "orders", "payments"],
  }),
};

const digits = `(${repeat(10, (digit) => `${digit === 0 ? "" : "UNION "}SELECT ${digit} d`)})`;

export const mysql: Dialect = {
  createDatabase: (name, variant) => `CREATE DATABASE ${name} CHARACTER SET ${["utf8mb4", "latin1"][variant % 2]}`,
  createTables: `CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, note text, made datetime DEFAULT now(), due timestamp NULL);
CREATE TABLE payments (id int PRIMARY KEY, order_id int, FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE);`,
  fill: (count) => `INSERT INTO orders (id, note, due) SELECT n, concat('M', hex(n)), ${due}
FROM (SELECT 1 + a.d + 10 * b.d + 100 * c.d + 1000 * e.d n FROM ${digits} a, ${digits} b, ${digits} c, ${digits} e) s WHERE n <= ${count};
INSERT INTO orders (note) VALUES ('Müller');
INSERT INTO payments SELECT id, id FROM orders WHERE id BETWEEN 50 AND 100;`,
  work: (count) =>
    repeat(
      count,
      (
        index,
      ) => `INSERT INTO orders (note, due) VALUES ('später ${index}', ${due}); INSERT INTO other.beats VALUES (NULL);
UPDATE orders SET made = now() WHERE id = ${index + 20}; DELETE FROM orders WHERE id = ${index + 1};`,
    ),
  describe: (table) =>
    table === "orders"
      ? "SELECT count(*), sum(crc32(concat_ws(',', id, hex(note), made, unix_timestamp(due)))) FROM orders;"
      : "SELECT count(*), sum(crc32(concat_ws(',', id, order_id))) FROM payments;",
  drop: (tables) => `SET foreign_key_checks = 0; DROP TABLE ${tables.join()}`,
  mistakes: (database, batchRows) => ({
    drop: ["DROP TABLE payments, orders", "orders", "payments"],
    "drop-with-namesake": [
      "CREATE TABLE IF NOT EXISTS other.orders (n int); DROP TABLE payments, orders",
      "orders",
      "payments",
    ],
    truncate: ["SET foreign_key_checks = 0; TRUNCATE orders", "orders"],
    delete: ["DELETE FROM orders WHERE id > 100", "orders", "payments"],
    batches: [deleteInBatches(batchRows), "orders", "payments"],
    cascade: ["DELETE FROM orders WHERE id > 60", "orders", "payments"],
    "drop-database": [`DROP DATABASE ${database}`, "orders", "payments"],
  }),
};
