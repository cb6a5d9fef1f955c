import { withAllocations, withQueues, type HadoopFiles } from "../../../support/hadoop-files";

const core = (text: string) => ({ "core-site.xml": text });
const within = (body: string) =>
  core(`<configuration xmlns:xi="http://www.w3.org/2001/XInclude">\n${body}\n</configuration>\n`);
const value = (text: string) => within(`<property><name>secret</name><value>${text}</value></property>`);
const capacities = (one, other, more = {}) =>
  withQueues({ "root.default.capacity": one, "root.reports.capacity": other, ...more });
const queue = (body: string) => withAllocations(`<queue name="etl">${body}</queue>`);

/** Each case with the fault to report, or null if the configuration loader and schedulers of Hadoop 3.4.3 accept it. */
export const fileCases: readonly [string, HadoopFiles, string | null][] = [
  [
    "the usual prologue",
    core(
      '\uFEFF<?xml version="1.0"?>\r\n<?xml-stylesheet href="c.xsl"?>\r\n<!-- a - <b> & it\'s -->\r\n<configuration/>\r\n',
    ),
    null,
  ],
  ["escaped text", value("a&amp;b &#10; > <![CDATA[<&]]> it's"), null],
  [
    "tags over several lines",
    within("<property\n name = \"a\" value='b>'\n/><property ><name>c</name ><value/></property>"),
    null,
  ],
  ["an include with a fallback", within('<xi:include href="DIR/gone.xml"><xi:fallback/></xi:include>'), null],
  [
    "a sound include",
    { ...within('<xi:include href="DIR/more.xml"/>'), "more.xml": '<?xml version="1.0"?><configuration/>' },
    null,
  ],
  [
    "a malformed include",
    { ...within('<xi:include href="DIR/more.xml"/>'), "more.xml": "<configuration>" },
    "file.malformed",
  ],
  ["a missing include", within('<xi:include href="DIR/gone.xml"/>'), "file.malformed"],
  ["an unclosed element", within("<property><name>a</name>"), "file.malformed"],
  ["a bare ampersand", value("hunter2&x=1"), "file.malformed"],
  ["a bare angle bracket", value("a<hunter2"), "file.malformed"],
  ["an empty file", core(""), "file.malformed"],
  ["a second root", core("<configuration/>\n<property/>"), "file.malformed"],
  ["an editor's command at the end", core("<configuration/>\n:wq"), "file.malformed"],
  ["a line before the declaration", core('\n<?xml version="1.0"?><configuration/>'), "file.malformed"],
  ["nested comments", within("<!-- <!-- a --> -->"), "file.malformed"],
  ["a merge conflict", within("<<<<<<< HEAD\n=======\n>>>>>>> new"), "file.malformed"],
  ["an attribute without quotes", within("<property name=a/>"), "file.malformed"],
  [
    "a unit in an integer",
    { "yarn-site.xml": { "yarn.scheduler.maximum-allocation-mb": "8g" } },
    "file.value-rejected",
  ],
  [
    "a minimum above the maximum",
    { "yarn-site.xml": { "yarn.scheduler.maximum-allocation-mb": 512, "yarn.scheduler.minimum-allocation-mb": 1024 } },
    "queues.limits",
  ],
  ["110 percent", capacities(50, 60), "queues.sum"],
  ["99.99 percent", capacities(33.33, 66.66), null],
  ["no capacities", capacities(0, 0), "queues.sum"],
  ["children without capacities", withQueues({ "root.reports.queues": "a,b" }), "queues.sum"],
  ["an unused subtree", capacities(100, 0, { "root.reports.queues": "a,b" }), null],
  ["weights", capacities("1w", "3w"), null],
  ["absolute resources", capacities("[memory=1024,vcores=1]", "[memory=2048,vcores=1]"), null],
  ["weights beside percentages", capacities("1w", 50), "queues.mixed"],
  ["any sum without the legacy mode", capacities(50, 60, { "legacy-queue-mode.enabled": false }), null],
  ["a percent sign", capacities("50%", 50), "file.value-rejected"],
  ["an unknown state", withQueues({ "root.reports.state": "PAUSED" }), "file.value-rejected"],
  ["a maximum of 120", withQueues({ "root.reports.maximum-capacity": 120 }), null],
  ["no maximum", withQueues({ "root.reports.maximum-capacity": -1 }), null],
  ["sound mappings", withQueues({ "queue-mappings": "u:ann:reports,u:%user:%user" }), null],
  ["a mapping to no queue", withQueues({ "queue-mappings": "u:ann:report" }), "queues.mapping"],
  [
    "a fair queue",
    queue("<weight>2.0</weight><maxResources>900 mb, 2 vcores</maxResources><schedulingPolicy>DRF</schedulingPolicy>"),
    null,
  ],
  ["a fair queue that is not closed", withAllocations('<queue name="etl">'), "file.malformed"],
  ["a weight in words", queue("<weight>high</weight>"), "file.value-rejected"],
  ["resources in gigabytes", queue("<maxResources>9 gb, 2 vcores</maxResources>"), "file.value-rejected"],
  ["a full stop in a name", withAllocations('<queue name="root.etl"/>'), "file.value-rejected"],
  ["a queue beside the root", withAllocations('<queue name="root"/><queue name="etl"/>'), "queues.beside-root"],
  [
    "110 percent of a label",
    withQueues({
      "root.accessible-node-labels.gpu.capacity": 100,
      "root.default.accessible-node-labels.gpu.capacity": 60,
      "root.reports.accessible-node-labels.gpu.capacity": 50,
    }),
    "queues.sum",
  ],
  ["a maximum below the capacity", withQueues({ "root.reports.maximum-capacity": 30 }), null],
  [
    "a running queue in a stopped one",
    withQueues({ "root.state": "STOPPED", "root.reports.state": "RUNNING" }),
    "file.value-rejected",
  ],
  ["a mapping without its type", withQueues({ "queue-mappings": "ann:reports" }), "file.value-rejected"],
  ["an unknown ordering policy", withQueues({ "root.reports.ordering-policy": "drf" }), "file.value-rejected"],
  [
    "a queue's allocation above the cluster's",
    {
      ...withQueues({ "root.reports.maximum-allocation-mb": 4096 }),
      "yarn-site.xml": { "yarn.scheduler.maximum-allocation-mb": 2048 },
    },
    "queues.limits",
  ],
  ["typographic quotes in the declaration", core("<?xml version=“1.0”?><configuration/>"), "file.malformed"],
  ["a name inside its tag", within("<property><name dfs.replication></name></property>"), "file.malformed"],
  ["an HTML entity", value("a&nbsp;b"), "file.malformed"],
];
