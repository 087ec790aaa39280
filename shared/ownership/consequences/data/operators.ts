/**
 * Describes what well-known operators do with stored data when their custom resource is deleted. A kind is listed only
 * if a guess from its spec and name would be wrong, or if the loss of data is certain. A kind needs no entry just for
 * its retention settings, because `retention.ts` reads those for every kind.
 */

import { hasChildren, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import type { DataImpact } from "../../model/data.ts";
import { readObjectRetention } from "./retention.ts";
import { listStorageRequests } from "./storageRequests.ts";

type OperatorModel = (object: Value) => DataImpact;

const noData: DataImpact = { kind: "none", isCertain: true };
const lostClaims: DataImpact = { kind: "lost", suffix: " with its PVCs" };
const retainedClaims: DataImpact = { kind: "retained", reason: "its PVCs are retained", isInVolumes: true };

const holdsNothing: OperatorModel = () => noData;

function deletesUnlessRetained(what: string): OperatorModel {
  return (object) => {
    const retention = readObjectRetention(object);
    if (!retention?.keepsData) return { kind: "lost", suffix: ` with ${what}` };
    return {
      kind: "retained",
      reason: `its data is retained by ${retention.setting}`,
      isInVolumes: what === "its PVCs",
    };
  };
}

/**
 * For operators whose PersistentVolumeClaims outlive the object, as a StatefulSet's do, unless a retention setting
 * deletes them.
 */
const retainsClaimsByDefault: OperatorModel = (object) => {
  const requests = listStorageRequests(object);
  if (requests.length === 0) return noData;
  return requests.some(({ retention }) => retention?.keepsData === false) ? lostClaims : retainedClaims;
};

/** The `cleanupPolicy` of a MariaDB is for the SQL objects that it creates, and does not reach its claims. */
const deletesClaimsByMariaDbPolicy: OperatorModel = (object) => {
  if (listStorageRequests(object).length === 0) return noData;
  const whenDeleted = stringAt(object, "spec", "storage", "pvcRetentionPolicy", "whenDeleted");
  return whenDeleted === "Delete" ? lostClaims : retainedClaims;
};

const deletesClaimsByFinalizer: OperatorModel = (object) => {
  const finalizers = stringsAt(object, "metadata", "finalizers");
  if (finalizers.some((name) => /delete-[a-z]{1,20}-pvc$/.test(name))) return lostClaims;
  return finalizers.includes("percona.com/delete-pitr-chunks")
    ? { kind: "lost", suffix: " with its logs for point-in-time recovery" }
    : retainedClaims;
};

/**
 * A RabbitmqCluster owns its claims, so they are deleted with it. Even if its `persistence.storage` is 0, it can have
 * claims from the `volumeClaimTemplates` in its StatefulSet override.
 */
const deletesRabbitMqClaims: OperatorModel = (object) => {
  const hasOwnStorage = !/^0(?:[A-Z]i?)?$/.test(String(valueAt(object, "spec", "persistence", "storage")));
  const templates = listAt(object, "spec", "override", "statefulSet", "spec", "volumeClaimTemplates");
  return hasOwnStorage || templates.length > 0 ? lostClaims : noData;
};

const deletesBackupByFinalizer: OperatorModel = (object) =>
  stringsAt(object, "metadata", "finalizers").some((name) => /delete-(?:s3-)?backup$/.test(name))
    ? { kind: "lost", suffix: " with the stored backup" }
    : noData;

/** A store that names a zone uses the zone's pools, and deleting it only takes it out of the zone. */
const deletesOwnCephPools: OperatorModel = (object) =>
  stringAt(object, "spec", "zone", "name")
    ? { kind: "retained", reason: "its pools belong to its zone", isInVolumes: false }
    : deletesUnlessRetained("its pools")(object);

/** Unlike a store, a zone preserves its pools by default. It deletes only those that it defines itself. */
const deletesCephZonePools: OperatorModel = (object) => {
  const definesPools = ["dataPool", "metadataPool"].some((key) => hasChildren(valueAt(object, "spec", key)));
  return definesPools && valueAt(object, "spec", "preservePoolsOnDelete") === false
    ? { kind: "lost", suffix: " with its pools" }
    : { kind: "retained", reason: "its pools are retained", isInVolumes: false };
};

/** The operator models, keyed by `Kind.group`. A key that is only an API group covers the group's unlisted kinds. */
const modelsByKind: ReadonlyMap<string, OperatorModel> = new Map<string, OperatorModel>([
  // CloudNativePG and Crunchy own their claims. Zalando deletes them unless its own configuration says otherwise.
  ["Cluster.postgresql.cnpg.io", () => lostClaims],
  [
    "Database.postgresql.cnpg.io",
    (object) =>
      stringAt(object, "spec", "databaseReclaimPolicy") === "delete"
        ? { kind: "lost", suffix: " with its database" }
        : { kind: "retained", reason: "its database is retained", isInVolumes: false },
  ],
  ["PostgresCluster.postgres-operator.crunchydata.com", () => lostClaims],
  ["postgresql.acid.zalan.do", () => ({ kind: "atRisk", reason: "by default its operator deletes the PVCs" })],

  ["MariaDB.k8s.mariadb.com", deletesClaimsByMariaDbPolicy],
  ["Database.k8s.mariadb.com", deletesUnlessRetained("its database")],
  ["ExternalMariaDB.k8s.mariadb.com", holdsNothing],
  ["PerconaXtraDBCluster.pxc.percona.com", deletesClaimsByFinalizer],
  ["PerconaServerMongoDB.psmdb.percona.com", deletesClaimsByFinalizer],
  ["PerconaXtraDBClusterBackup.pxc.percona.com", deletesBackupByFinalizer],
  ["PerconaServerMongoDBBackup.psmdb.percona.com", deletesBackupByFinalizer],
  ["MongoDBCommunity.mongodbcommunity.mongodb.com", () => retainedClaims],
  ["Dragonfly.dragonflydb.io", retainsClaimsByDefault],

  // Elasticsearch and RabbitMQ clusters get claims even if their spec does not mention storage.
  ["Elasticsearch.elasticsearch.k8s.elastic.co", deletesUnlessRetained("its PVCs")],
  ["RabbitmqCluster.rabbitmq.com", deletesRabbitMqClaims],

  ["Kafka.kafka.strimzi.io", retainsClaimsByDefault],
  ["KafkaNodePool.kafka.strimzi.io", retainsClaimsByDefault],
  ["KafkaTopic.kafka.strimzi.io", deletesUnlessRetained("its messages")],
  ["monitoring.coreos.com", retainsClaimsByDefault],

  ["CephCluster.ceph.rook.io", () => ({ kind: "atRisk", reason: "it stands for a storage cluster" })],
  ["CephBlockPool.ceph.rook.io", () => ({ kind: "lost", suffix: " with its pool" })],
  ["CephFilesystem.ceph.rook.io", deletesUnlessRetained("its pools")],
  ["CephObjectStore.ceph.rook.io", deletesOwnCephPools],
  ["CephObjectZone.ceph.rook.io", deletesCephZonePools],
  ["Volume.longhorn.io", () => ({ kind: "lost", suffix: " with its replicas" })],
  ["Backup.longhorn.io", () => ({ kind: "atRisk", reason: "it stands for a stored backup" })],

  // VolSync's own claims are caches and copies.
  ["volsync.backube", holdsNothing],
  // Flux's Bucket only reads a bucket. A HelmRelease or Application may mention storage in its values, but the objects
  // that it deployed are judged separately.
  ["source.toolkit.fluxcd.io", holdsNothing],
  ["helm.toolkit.fluxcd.io", holdsNothing],
  ["kustomize.toolkit.fluxcd.io", holdsNothing],
  ["Application.argoproj.io", holdsNothing],
  ["ApplicationSet.argoproj.io", holdsNothing],
]);

export function findOperatorModel(group: string, kind: string): OperatorModel | undefined {
  return modelsByKind.get(`${kind}.${group}`) ?? modelsByKind.get(group);
}
