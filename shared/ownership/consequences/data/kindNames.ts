/**
 * Infers from the name and API group of a custom kind whether it represents a database, bucket or volume, or only
 * configures one.
 */

import { stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { getApiGroup } from "../../../schema/kindNames.ts";

/**
 * Matches the kinds that hold no data of their own, mostly by their last word. They describe, schedule or grant
 * something, or they stand for nodes, whose disks are disposable.
 */
const auxiliaryKindPattern = new RegExp(
  `(?:${[
    "Policy|Rules?|Class|Config|Configuration|Profile|Template|Definition|Composition|Quota|Constraint|Location",
    "Monitor|Probe|Dashboard|Route|RouteTable|Certificate|Issuer|Pooler|Proxy|User|Role|Grant|Binding|Attachment|Member",
    "Schedule|Job|Run|Workflow|Pipeline|Task|Restore|RunnerSet|RunnerDeployment",
    "NodePool|Node[Gg]roup|Machine(?:Pool|Set|Deployment)",
  ].join("|")})$|^(?:Scheduled|Cron)`,
);

const cloudGroupPattern = /\.(?:services\.k8s\.aws|cnrm\.cloud\.google\.com|azure\.com|upbound\.io|crossplane\.io)$/;
const databaseEnginePattern = new RegExp(
  [
    "postgres|sql|maria|mongo|oracle|cockroach|yugabyte|tidb|vitess|xtradb|innodb|cassandra|scylla|couch|clickhouse|influx|neo4j|arango",
    "elasticsearch|opensearch|solr|etcd|dynamodb|docdb|documentdb|cosmos|neptune|redshift|spanner|bigtable|bigquery|alloydb|firestore",
    "memorydb|redisenterprise|percona|filestore|database|\\brds\\b|^(?:db|pg)(?:cluster|instance)",
  ].join("|"),
);
const cacheEnginePattern = /redis|valkey|elasticache/;
const brokerPattern = /kafka|redpanda|pulsar|rabbitmq|nats|jetstream|sqs|kinesis|servicebus|eventhub|pubsub/;
const serverKindPattern =
  /(?:Cluster|Deployment|Instance|Server|Installation|Datacenter|Domain|ReplicationGroup|Account|Table|Dataset|Keyspace|Collection|Index)$/;
/** A kind that is named after the engine alone. */
const engineKindPattern = /(?:^postgres(?:ql)?|sql|db|^elasticsearch|^opensearch|^clickhouse|^cassandra)$/i;

export function isAuxiliaryKind(object: Value): boolean {
  const kind = stringAt(object, "kind") ?? "";
  return (
    auxiliaryKindPattern.test(kind) || (kind.endsWith("Backup") && valueAt(object, "spec", "schedule") !== undefined)
  );
}

/** Names the data store that an object represents, such as "a database"; undefined if its kind suggests none. */
export function nameDataStore(object: Value): string | undefined {
  const group = getApiGroup(stringAt(object, "apiVersion") ?? "");
  const kind = (stringAt(object, "kind") ?? "").replace(/Claim$/, "");
  const fullName = `${kind}.${group}`.toLowerCase();
  if (kind.endsWith("Bucket")) return "a bucket";
  if (/(?:Volume|SubVolumeGroup|Disk|File[Ss]ystem|FileShare)$/.test(kind)) return "a volume";
  if (/Snapshot(?:Content)?$/.test(kind)) return "a snapshot";
  if (kind.endsWith("Database") || engineKindPattern.test(kind)) return "a database";
  if (serverKindPattern.test(kind) && databaseEnginePattern.test(fullName)) return "a database";
  if (/(?:Topic|Queue|Stream|Vhost|KeyValue|ObjectStore)$/.test(kind) && brokerPattern.test(fullName))
    return "stored messages";
  const isInCloud = cloudGroupPattern.test(group) || valueAt(object, "spec", "forProvider") !== undefined;
  return isInCloud ? nameCloudStore(kind, fullName) : undefined;
}

/**
 * Names the data that a managed cloud resource holds. Unlike an in-cluster cache or broker, a managed one keeps data
 * without requesting storage.
 */
function nameCloudStore(kind: string, fullName: string): string | undefined {
  const isServer = serverKindPattern.test(kind) || /(?:Redis|Cache)$/.test(kind);
  if (isServer && cacheEnginePattern.test(fullName)) return "a database";
  if (isServer && brokerPattern.test(fullName)) return "stored messages";
  if (/(?:Account|Container|Share)$/.test(kind) && fullName.includes("storage")) return "a bucket";
  if (/(?:Repository|Registry)$/.test(kind)) return "a repository";
  if (/(?:Vault|Backup)$/.test(kind) || (kind.endsWith("Key") && fullName.includes("kms"))) return "keys or backups";
  return kind === "ResourceGroup" ? "a group of cloud resources" : undefined;
}
