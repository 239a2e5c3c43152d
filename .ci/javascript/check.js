// Runs ESLint on all JavaScript files but those in older-files.txt, and TypeScript's checker on those that are not tests.
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import js from "@eslint/js";
import { ESLint } from "eslint";
import globals from "globals";

const here = import.meta.dirname;
const root = join(here, "../..");
const SKIPPED = [".git", "node_modules", "target"];
const TEST = /(^|\/)src\/test\/|\.test\.[cm]?js$/;
const PAGES = "**/src/*/resources/**/*.js";

/**
 * @param {string} directory relative to the root: empty, or with a final slash
 * @returns {string[]} the JavaScript files below it
 */
function scripts(directory) {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) {
      return SKIPPED.includes(entry.name) ? [] : scripts(`${directory}${entry.name}/`);
    }
    return /\.[cm]?js$/.test(entry.name) ? [directory + entry.name] : [];
  });
}

/** @param {string[]} files */
async function lint(files) {
  const eslint = new ESLint({
    cwd: root,
    overrideConfigFile: true,
    overrideConfig: [
      js.configs.recommended,
      { files: [PAGES], languageOptions: { globals: globals.browser } },
      { ignores: [PAGES], languageOptions: { globals: globals.node } },
    ],
  });
  const formatter = await eslint.loadFormatter();
  return formatter.format(await eslint.lintFiles(files));
}

/** @param {string[]} files */
function checkTypes(files) {
  const compilerOptions = {
    allowJs: true,
    checkJs: true,
    strict: true,
    noEmit: true,
    target: "es2024",
    lib: ["esnext", "dom"],
    module: "preserve",
    moduleDetection: "force",
    types: ["node"],
    typeRoots: [join(here, "node_modules/@types")],
    // The example serves its own scripts and the dashboard's from one directory.
    rootDirs: [
      join(root, "extras/dynamo-dashboard/src/main/resources/io/dynamo/dashboard/page"),
      join(root, "examples/dashboard/src/main/resources/io/dynamo/examples/dashboard/page"),
    ],
  };
  using project = mkdtempDisposableSync(join(tmpdir(), "dynamo-types-"));
  writeFileSync(join(project.path, "tsconfig.json"), JSON.stringify({ compilerOptions, files: files.map((file) => join(root, file)) }));
  const tsc = spawnSync(join(here, "node_modules/.bin/tsc"), ["--project", project.path, "--pretty", "false"], { cwd: root, encoding: "utf8" });
  if (tsc.error || tsc.signal) throw tsc.error ?? new Error(`tsc has ended with ${tsc.signal}`);
  // Each error begins a line with its file. Those in the older files that these import are left out.
  return tsc.stderr + tsc.stdout.split(/^(?=\S)/m).filter((error) => !older.includes(error.split("(")[0])).join("");
}

const older = readFileSync(join(here, "older-files.txt"), "utf8").split("\n").filter(Boolean);
const files = scripts("").filter((file) => !older.includes(file));
const report = (await lint(files)) + checkTypes(files.filter((file) => !TEST.test(file)));
process.stderr.write(report);
process.exitCode = report ? 1 : 0;
