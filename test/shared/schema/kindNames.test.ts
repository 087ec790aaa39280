import { expect, test } from "vitest";
import { findBundledKindByName } from "../../../shared/schema/kindNames.ts";

test.each([
  ["deploy", "apps/v1 Deployment"],
  ["deployments.apps", "apps/v1 Deployment"],
  ["hpa", "autoscaling/v2 HorizontalPodAutoscaler"],
  ["hpa.v1.autoscaling", "autoscaling/v1 HorizontalPodAutoscaler"],
  ["events", "v1 Event"],
  ["events.events.k8s.io", "events.k8s.io/v1 Event"],
  ["cm", "v1 ConfigMap"],
  ["widgets", undefined],
  ["__proto__", undefined],
])("%s", (name, kind) => {
  const found = findBundledKindByName(name);
  expect(found && `${found.apiVersion} ${found.kind}`).toBe(kind);
});
