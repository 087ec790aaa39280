import { expect, test } from "vitest";
import { createSemaphore } from "../../../../server/io/async/semaphore.ts";

test("runs waiters in order, and an aborted or failed one blocks no other", async () => {
  const semaphore = createSemaphore(1);
  const done: string[] = [];
  const impatient = new AbortController();
  const end = await semaphore.acquire();
  const others = [
    semaphore.acquire(impatient.signal).then((turn) => done.push(turn === undefined ? "gave up" : "impatient")),
    semaphore
      .run(async () => {
        done.push("fails");
        throw new Error("as it should");
      })
      .catch(() => undefined),
    semaphore.run(async () => done.push("last")),
  ];
  impatient.abort();
  await others[0];
  expect(done).toEqual(["gave up"]);
  end?.();
  await Promise.all(others);
  expect(done).toEqual(["gave up", "fails", "last"]);
});
