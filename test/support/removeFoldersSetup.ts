/** A vitest setup file: removes a test file's temporary folders when it ends, while other workers keep running. */
import { afterAll } from "vitest";
import { removeFolders } from "./folder.ts";

afterAll(removeFolders);
