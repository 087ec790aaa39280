/**
 * Takes the part of source-controller, which is not run: serves commits and charts on loopback, and writes
 * `status.artifact`.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { posix } from "node:path";
import { parse } from "yaml";
import { packTgzArchive } from "../../../server/io/remoteSources/archive.ts";
import type { ClusterClient } from "../../cluster/connect.ts";
import { patchAs } from "../generate/applicationSteps.ts";
import { printYaml } from "../generate/print.ts";
import { getAt, type Json, type Manifest } from "../manifest.ts";
import type { Files } from "../model.ts";

export interface Sources {
  publishCommit(repository: Manifest, revision: string, files: Files): Promise<void>;
  /** Packages the chart that a HelmChart names. Returns false if its artifact is current. */
  publishChart(helmChart: Manifest, revision: string, files: Files): Promise<boolean>;
  stop(): void;
}

/** Stand-ins without a schema for the kinds that the controllers watch. */
export const sourceDefinitions: readonly Manifest[] = Object.entries({
  GitRepository: "gitrepositories",
  OCIRepository: "ocirepositories",
  Bucket: "buckets",
  HelmChart: "helmcharts",
  ExternalArtifact: "externalartifacts",
}).map(([kind, plural]) => {
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: open, status: open } } };
  const versions = [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.source.toolkit.fluxcd.io` },
    spec: { group: "source.toolkit.fluxcd.io", scope: "Namespaced", names: { kind, plural }, versions },
  };
});

export async function startSources(cluster: ClusterClient): Promise<Sources> {
  const archives = new Map<string, Buffer>();
  const server = createServer(({ url = "" }, response) =>
    response.writeHead(archives.has(url) ? 200 : 404).end(archives.get(url)),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  async function publish(source: Manifest, revision: string, files: Files, more: Json = {}): Promise<void> {
    const archive = packTgzArchive(new Map(Object.entries(files)));
    const digest = createHash("sha256").update(archive).digest("hex");
    const path = `/${digest}.tgz`;
    archives.set(path, archive);
    const now = new Date().toISOString().replace(/\.\d+/, "");
    const observedGeneration = source.metadata.generation;
    const status = {
      observedGeneration,
      artifact: {
        path,
        url: `${origin}${path}`,
        revision,
        digest: `sha256:${digest}`,
        size: archive.length,
        lastUpdateTime: now,
      },
      conditions: [
        {
          type: "Ready",
          status: "True",
          reason: "Succeeded",
          message: "stored",
          observedGeneration,
          lastTransitionTime: now,
        },
      ],
      ...more,
    };
    await patchAs(cluster, "source-controller", `${await cluster.pathOf(source)}/status`, { status });
  }

  return {
    publishCommit: publish,
    async publishChart(helmChart, revision, files) {
      const folder = `${posix.normalize(String(getAt(helmChart, "spec.chart")))}/`;
      if (files[`${folder}Chart.yaml`] === undefined) return false;
      const chart: { name: string; version: string } = parse(files[`${folder}Chart.yaml`] ?? "");
      if (getAt(helmChart, "spec.reconcileStrategy") === "Revision")
        chart.version += `+${revision.split(":")[1]?.slice(0, 12)}`;
      // source-controller keeps its artifact while the HelmChart and the chart's name and version stay the same.
      const observed = ["observedGeneration", "observedChartName", "artifact.revision"].map((path) =>
        getAt(helmChart.status, path),
      );
      if (observed.join() === [helmChart.metadata.generation, chart.name, chart.version].join()) return false;
      const chartFiles = Object.entries({ ...files, [`${folder}Chart.yaml`]: printYaml(chart) })
        .filter(([name]) => name.startsWith(folder))
        .map(([name, text]) => [`${chart.name}/${name.slice(folder.length)}`, text]);
      await publish(helmChart, chart.version, Object.fromEntries(chartFiles), { observedChartName: chart.name });
      return true;
    },
    stop() {
      server.closeAllConnections();
      server.close();
    },
  };
}
