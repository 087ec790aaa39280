import { describe, expect, test } from "vitest";
import { fromPlainJson, type Value } from "../../../../../shared/fieldpath/value.ts";
import { judgeDeletion } from "../../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { readCrdKinds } from "../../../../../shared/schema/fromCrd.ts";

/** `name` is `Kind.group`. */
function createObject(name: string, spec: object = {}, metadata: object = {}): Value {
  const [kind, ...group] = name.split(".");
  return fromPlainJson({ apiVersion: `${group.join(".")}/v1`, kind, metadata: { name: "a", ...metadata }, spec });
}

const claimSpec = { resources: { requests: { storage: "1Gi" } } };
const claimTemplate = { volumeClaimTemplate: { spec: claimSpec } };
const annotate = (key: string, value: string): object => ({ annotations: { [key]: value } });

type Case = readonly [name: string, spec?: object, metadata?: object];

const casesByImpact: Readonly<Record<string, readonly Case[]>> = {
  lost: [
    ["Cluster.postgresql.cnpg.io", { storage: { size: "20Gi" } }],
    ["Database.postgresql.cnpg.io", { databaseReclaimPolicy: "delete" }],
    ["PostgresCluster.postgres-operator.crunchydata.com"],
    ["Database.k8s.mariadb.com"],
    ["MariaDB.k8s.mariadb.com", { storage: { size: "1Gi", pvcRetentionPolicy: { whenDeleted: "Delete" } } }],
    ["PerconaXtraDBCluster.pxc.percona.com", {}, { finalizers: ["percona.com/delete-pxc-pvc"] }],
    ["Elasticsearch.elasticsearch.k8s.elastic.co"],
    ["RabbitmqCluster.rabbitmq.com"],
    ["RabbitmqCluster.rabbitmq.com", { persistence: { storage: "0" }, override: { statefulSet: { spec: { volumeClaimTemplates: [{}] } } } }],
    ["PerconaServerMongoDB.psmdb.percona.com", {}, { finalizers: ["percona.com/delete-pitr-chunks"] }],
    ["KafkaTopic.kafka.strimzi.io"],
    ["KafkaNodePool.kafka.strimzi.io", { storage: { volumes: [{ size: "1Gi" }, { size: "1Gi", deleteClaim: true }] } }],
    ["Prometheus.monitoring.coreos.com", { storage: claimTemplate, persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } }],
    ["CephFilesystem.ceph.rook.io", { preserveFilesystemOnDelete: false }],
    ["CephObjectZone.ceph.rook.io", { preservePoolsOnDelete: false, dataPool: { replicated: { size: 3 } } }],
    ["CephObjectStore.ceph.rook.io", { zone: { name: "" } }],
    ["Volume.longhorn.io"],
  ],
  atRisk: [
    ["postgresql.acid.zalan.do", { volume: { size: "1Gi" } }],
    ["Tenant.minio.min.io", { pools: [claimTemplate] }],
    ["RedisFailover.databases.spotahome.com", { redis: { storage: { persistentVolumeClaim: { spec: claimSpec } } } }],
    ["ClickHouseInstallation.clickhouse.altinity.com"],
    ["VirtualMachine.kubevirt.io", { dataVolumeTemplates: [{ spec: { storage: claimSpec } }] }],
    ["Ledger.example.com", { persistence: { enabled: true } }],
    ["Ledger.example.com", { diskSizeGb: 20 }],
    ["Ledger.example.com", { storage: { size: "1Gi" }, backup: { deletionPolicy: "Retain" } }],
    ["ObjectBucketClaim.objectbucket.io"],
    ["VolumeSnapshot.snapshot.storage.k8s.io"],
    ["Queue.rabbitmq.com"],
    ["AtlasDeployment.atlas.mongodb.com"],
    ["PerconaPGCluster.pgv2.percona.com"],
    ["Backup.dynamodb.services.k8s.aws"],
    ["XPostgreSQLInstance.platform.example.com"],
    ["Instance.rds.aws.upbound.io", { forProvider: {} }],
    ["Bucket.s3.aws.upbound.io", { deletionPolicy: "Orphan", managementPolicies: ["Observe", "Delete"] }],
    ["Table.dynamodb.services.k8s.aws"],
    ["SQLInstance.sql.cnrm.cloud.google.com"],
    ["RedisInstance.redis.cnrm.cloud.google.com"],
    ["StorageAccount.storage.azure.com"],
  ],
  retained: [
    ["Database.postgresql.cnpg.io"],
    ["Database.k8s.mariadb.com", { cleanupPolicy: "Skip" }],
    ["MariaDB.k8s.mariadb.com", { storage: { size: "1Gi" } }],
    ["MariaDB.k8s.mariadb.com", { storage: { size: "1Gi" }, cleanupPolicy: "Delete" }],
    ["PerconaServerMongoDB.psmdb.percona.com", {}, { finalizers: ["percona.com/delete-psmdb-pods-in-order"] }],
    ["Elasticsearch.elasticsearch.k8s.elastic.co", { volumeClaimDeletePolicy: "DeleteOnScaledownOnly" }],
    ["Kafka.kafka.strimzi.io", { kafka: { storage: { type: "persistent-claim", size: "1Gi" } } }],
    ["KafkaTopic.kafka.strimzi.io", {}, annotate("strimzi.io/managed", "false")],
    ["Prometheus.monitoring.coreos.com", { storage: claimTemplate }],
    ["CephObjectStore.ceph.rook.io", { preservePoolsOnDelete: true }],
    ["CephObjectStore.ceph.rook.io", { zone: { name: "east" } }],
    ["CephObjectZone.ceph.rook.io", { dataPool: { replicated: { size: 3 } } }],
    ["CephObjectZone.ceph.rook.io", { preservePoolsOnDelete: false, sharedPools: { dataPoolName: "data" } }],
    ["Redis.redis.redis.opstreelabs.in", { storage: { keepAfterDelete: true, ...claimTemplate } }],
    ["Bucket.s3.aws.upbound.io", { deletionPolicy: "Orphan", managementPolicies: ["*"] }],
    ["Bucket.s3.aws.upbound.io", { deletionPolicy: "Delete", managementPolicies: ["Observe"] }],
    ["DBInstance.rds.services.k8s.aws", { allocatedStorage: 20 }, annotate("services.k8s.aws/deletion-policy", "retain")],
    ["StorageBucket.storage.cnrm.cloud.google.com", {}, annotate("cnrm.cloud.google.com/deletion-policy", "abandon")],
    ["VolumeSnapshotContent.snapshot.storage.k8s.io", { deletionPolicy: "Retain" }],
  ],
  none: [
    ["ServiceMonitor.monitoring.coreos.com"],
    ["Prometheus.monitoring.coreos.com", { storage: { ephemeral: claimTemplate } }],
    ["HTTPRoute.gateway.networking.k8s.io"],
    ["Certificate.cert-manager.io"],
    ["Pooler.postgresql.cnpg.io"],
    ["ScheduledBackup.postgresql.cnpg.io"],
    ["ObjectStore.barmancloud.cnpg.io"],
    ["Backup.k8s.mariadb.com", { schedule: { cron: "0 0 * * *" }, storage: { persistentVolumeClaim: claimSpec } }],
    ["ReplicationDestination.volsync.backube", { restic: { capacity: "5Gi", storageClassName: "fast" } }],
    ["Bucket.source.toolkit.fluxcd.io"],
    ["HelmRelease.helm.toolkit.fluxcd.io", { values: { persistence: { enabled: true } } }],
    ["RabbitmqCluster.rabbitmq.com", { persistence: { storage: "0Gi" } }],
    ["Redis.redis.redis.opstreelabs.in"],
    ["BucketPolicy.s3.aws.upbound.io", { forProvider: {} }],
    ["RouteTable.ec2.aws.upbound.io", { forProvider: {} }],
    ["EC2NodeClass.karpenter.k8s.aws", { blockDeviceMappings: [{ ebs: { volumeSize: "20Gi" } }] }],
    ["LocalQueue.kueue.x-k8s.io"],
    ["Ledger.example.com", { resources: { requests: { memory: "1Gi", "ephemeral-storage": "1Gi" } } }],
    ["Ledger.example.com", { volumes: [{ persistentVolumeClaim: { claimName: "data" } }, { emptyDir: { sizeLimit: "1Gi" } }] }],
    ["Ledger.example.com", { persistence: { enabled: false, size: "1Gi" } }],
  ],
};

describe.each(Object.entries(casesByImpact))("%s", (impact, cases) => {
  test.each(cases.map(([name, spec = {}, metadata = {}]) => [name, spec, metadata] as const))("%s with %j %j", (name, spec, metadata) => {
    expect(judgeDeletion(createObject(name, spec, metadata)).kind).toBe(impact);
  });
});

test("an owned claim outweighs a retention setting, but not the knowledge that it is a cache", () => {
  const claims = [{ name: "data", retainedVolume: undefined }];
  const ledger = createObject("Ledger.example.com", { deletionPolicy: "Retain" });
  expect(judgeDeletion(ledger, { claims })).toEqual({ kind: "lost", suffix: " with its PVC data" });
  expect(judgeDeletion(createObject("ReplicationSource.volsync.backube"), { claims }).kind).toBe("none");
});

test("data is retained only if the volumes of all claims are", () => {
  const database = createObject("Cluster.postgresql.cnpg.io");
  const retainedClaim = { name: "a-1", retainedVolume: "pv-1" };
  expect(judgeDeletion(database, { claims: [retainedClaim] })).toMatchObject({ reason: "its volume pv-1 is retained" });
  expect(judgeDeletion(database, { claims: [retainedClaim, { name: "a-2", retainedVolume: undefined }] }).kind).toBe("lost");
});

test("a default of the schema asks for storage", () => {
  const spec = { type: "object", properties: { storageSize: { type: "string", default: "10Gi" } } };
  const version = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", properties: { spec } } } };
  const [kind] = readCrdKinds(
    createObject("CustomResourceDefinition.apiextensions.k8s.io", {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Ledger", plural: "ledgers" },
      versions: [version],
    }),
  );
  expect(judgeDeletion(createObject("Ledger.example.com"), { type: kind?.type }).kind).toBe("atRisk");
});

test("a configured kind with its group wins over the bare kind", () => {
  const dataKinds = { Cluster: false, "Cluster.example.com": true };
  expect(judgeDeletion(createObject("Cluster.example.com"), { dataKinds }).kind).toBe("lost");
  expect(judgeDeletion(createObject("Cluster.postgresql.cnpg.io"), { dataKinds }).kind).toBe("exempt");
});
