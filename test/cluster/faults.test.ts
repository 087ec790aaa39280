/**
 * What the editor shows while the network, a gateway or the API server fails, and that it recovers by itself.
 *
 * @module-tag exclusive
 */
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, test } from "vitest";
import type { RequestLimits } from "../../server/io/cluster/model.ts";
import type { Fault } from "./faultProxy.ts";
import { sharedServer } from "./sharedServer.ts";
import { createTroubledEditor, prepare, type TroubledEditor } from "./troubledEditor.ts";

const cluster = sharedServer();
const objects = Array.from({ length: 50 }, (_, index) => `of-many-${index}`);
const alone = "alone";
beforeAll(async () => {
  await prepare(cluster);
  for (const name of [...objects, alone]) {
    const object = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name, namespace: "faults" },
      data: { key: "live" },
    };
    await cluster.create(object, "others");
  }
});
/** A manifest whose apply conflicts. */
const configMap = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {key: of-the-file}\n`;
/** Recovery may take more than half a minute. */
const timeout = 100_000;

interface Case {
  readonly title: string;
  readonly fault: Fault;
  /** The text of the status bar, and the reason in its tooltip. */
  readonly state: string;
  readonly why: RegExp;
}

const cases: readonly Case[] = [
  {
    title: "cut connections",
    fault: { kind: "reset" },
    state: "unreachable",
    why: /cannot be reached: the connection was cut/,
  },
  {
    title: "a server that accepts and never answers",
    fault: { kind: "silence" },
    state: "doesn't answer",
    why: /did not answer within 5 s/,
  },
  {
    title: "answers that take too long",
    fault: { kind: "delay", ms: 6_000 },
    state: "doesn't answer",
    why: /did not answer within 5 s/,
  },
  {
    title: "429 with Retry-After",
    fault: { kind: "status", status: 429, retryAfter: "2" },
    state: "unreachable",
    why: /answered HTTP 429: broken on purpose/,
  },
  {
    title: "500",
    fault: { kind: "status", status: 500 },
    state: "unreachable",
    why: /answered HTTP 500: broken on purpose/,
  },
  {
    title: "503 with Retry-After",
    fault: { kind: "status", status: 503, retryAfter: "2" },
    state: "unreachable",
    why: /answered HTTP 503: broken on purpose/,
  },
  { title: "truncated bodies", fault: { kind: "truncate" }, state: "unreachable", why: /the answer broke off/ },
  { title: "endless bodies", fault: { kind: "giant" }, state: "unreachable", why: /the answer is larger than 4 MB/ },
  {
    title: "a certificate of an unknown authority",
    fault: { kind: "certificate", which: "unknownAuthority" },
    state: "unreachable",
    why: /its certificate is signed by an unknown authority: check certificate-authority of cluster "proxied"/,
  },
  {
    title: "a certificate of another host",
    fault: { kind: "certificate", which: "otherHost" },
    state: "unreachable",
    why: /its certificate is not for 127\.0\.0\.1 but for other\.example: check server and tls-server-name of cluster "proxied"/,
  },
  {
    title: "a certificate that expired",
    fault: { kind: "certificate", which: "expired" },
    state: "unreachable",
    why: /its certificate expired: renew it, or check this computer's clock/,
  },
];

/** The real limits, but smaller ones for time and bodies, so that the test is quick. */
const limits: Partial<RequestLimits> = {
  responseTimeoutMs: 5_000,
  retryBudgetMs: 500,
  object: { bytes: 4 * 1024 * 1024, values: 150_000 },
};

async function withEditor(
  use: (editor: TroubledEditor) => Promise<void>,
  changed: Partial<RequestLimits> = {},
): Promise<void> {
  const editor = await createTroubledEditor(cluster, { ...limits, ...changed });
  try {
    await use(editor);
  } finally {
    await editor.close();
  }
}

describe.concurrent("a fault before the first read", { timeout }, () => {
  test.each(cases)("$title", ({ fault, state, why }) =>
    withEditor(async (editor) => {
      editor.proxy.begin(fault);
      const seen = await editor.open();
      expect(seen.status).toMatchObject({ text: `proxied ${state}`, icon: "unreachable" });
      expect(seen.words).toMatch(why);
      expect(seen.findings).toEqual([]);
      expect(await editor.hover()).toMatch(why);
      editor.proxy.end();
      await editor.until(({ findings }) => findings.join() === "apply-conflict");
    }),
  );
});

describe.concurrent("a fault after the first read", { timeout }, () => {
  test.each(cases)("$title", ({ fault, state, why }) =>
    withEditor(async (editor) => {
      await editor.open();
      await editor.until(({ findings }) => findings.join() === "apply-conflict");
      editor.proxy.begin(fault);
      await editor.save();
      const seen = await editor.until(({ status }) => status.text.includes(state));
      expect(seen.status.icon).toBe("unreachable");
      expect(seen.words).toMatch(why);
      expect(seen.findings).toEqual([]);
      expect(await editor.hover()).toMatch(/kube-controller-manager/);
      expect(await editor.hover()).toMatch(why);
      editor.proxy.end();
      await editor.until(({ findings, status }) => findings.join() === "apply-conflict" && status.icon === "fails");
    }),
  );
});

/** Manifests whose applies conflict. */
const many = objects
  .map((name) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {key: of-the-file}\n`)
  .join("---\n");
const manyFile = "file:///faults/many.yaml";

describe.concurrent("requests during an outage", { timeout }, () => {
  test.each<{ readonly title: string; readonly fault: Fault }>([
    { title: "cut connections", fault: { kind: "reset" } },
    { title: "silence", fault: { kind: "silence" } },
    { title: "429 with Retry-After", fault: { kind: "status", status: 429, retryAfter: "30" } },
    { title: "a wrong certificate", fault: { kind: "certificate", which: "expired" } },
    { title: "500", fault: { kind: "status", status: 500 } },
    { title: "truncated bodies", fault: { kind: "truncate" } },
  ])("are limited: $title", ({ title, fault }) =>
    withEditor(async ({ proxy, editor, open, save, until }) => {
      await open(manyFile, many);
      await until(({ findings }) => findings.length === 50, manyFile);
      const before = { requests: proxy.requests.length, connections: proxy.connections() };
      proxy.begin(fault);
      const start = performance.now();
      // Meanwhile the user goes on typing and saving.
      for (let key = 1; key <= 40; key++) {
        await editor.change(manyFile, many.replace("of-the-file", `typed-${key}`));
        await sleep(200);
        if (key % 10 === 0) await save(manyFile);
      }
      const requests = proxy.requests.length - before.requests;
      const connections = proxy.connections() - before.connections;
      const seconds = Math.round((performance.now() - start) / 1_000);
      console.info(
        `${title}: ${requests} requests on ${connections} new connections in ${seconds} s for 50 objects and 4 saves`,
      );
      // Each save may cause eight requests. Retries come with time, and a busy machine types for longer than 8 s.
      expect(Math.max(requests, connections)).toBeLessThanOrEqual(4 * 8 + seconds);
    }),
  );
});

describe.concurrent("another document", { timeout }, () => {
  test.each([
    { title: "500", fault: { kind: "status", status: 500 } },
    { title: "cut bodies", fault: { kind: "truncate" } },
    { title: "giant bodies", fault: { kind: "giant" } },
    { title: "403", fault: { kind: "status", status: 403 } },
  ] as const)("is unaffected by $title", ({ fault }) =>
    withEditor(async (editor) => {
      editor.proxy.begin(fault, /\/deployments/);
      await editor.open(manyFile, many);
      await editor.until(({ findings }) => findings.length === 50, manyFile);
      expect(await editor.open()).toMatchObject({ findings: [] });
      await editor.save();
      const other = await editor.until(() => true, manyFile);
      expect(other).toMatchObject({ status: { icon: "fails" }, findings: { length: 50 } });
    }),
  );

  test("is outdated by a read that gets no answer, until its objects are read again", () =>
    withEditor(async (editor) => {
      editor.proxy.begin({ kind: "silence" }, /\/deployments/);
      await editor.open(manyFile, many);
      await editor.until(({ findings }) => findings.length === 50, manyFile);
      const [outdated] = await Promise.all([
        editor.until(({ status }) => status.icon === "unreachable", manyFile),
        editor.open(),
      ]);
      expect(outdated.status.text).toContain("doesn't answer");
      editor.proxy.end();
      await editor.until(({ findings, status }) => findings.length === 50 && status.icon === "fails", manyFile);
    }));
});

test("polling detects a change when a watch has silently died", { timeout }, () =>
  withEditor(
    async ({ proxy, open, until }) => {
      const uri = "file:///faults/alone.yaml";
      await open(uri, configMap(alone));
      await until(({ findings }) => findings.length === 1, uri);
      proxy.begin({ kind: "silence" }, /watch=true/);
      await cluster.must({
        method: "PATCH",
        path: `/api/v1/namespaces/faults/configmaps/${alone}`,
        contentType: "application/merge-patch+json",
        body: { data: { key: "of-the-file" } },
        manager: "others",
      });
      const seen = await until(({ findings }) => findings.length === 0, uri);
      expect(seen.status).toMatchObject({ text: expect.stringMatching(/ · proxied$/) });
    },
    { watchIdleMs: 1_000 },
  ),
);
