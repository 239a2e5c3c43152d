// Runs ESLint on all JavaScript files but those in older-files.txt, and TypeScript's checker on those that are not tests.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import js from "@eslint/js";
import { ESLint } from "eslint";
import globals from "globals";
import ts from "typescript";

const here = fileURLToPath(new URL(".", import.meta.url));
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
  const paths = files.map((file) => join(root, file));
  const program = ts.createProgram(paths, {
    allowJs: true,
    checkJs: true,
    strict: true,
    noEmit: true,
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.Preserve,
    moduleDetection: ts.ModuleDetectionKind.Force,
    types: ["node"],
    typeRoots: [join(here, "node_modules/@types")],
    // The example serves its own scripts and the dashboard's from one directory.
    rootDirs: [
      join(root, "extras/dynamo-dashboard/src/main/resources/io/dynamo/dashboard/page"),
      join(root, "examples/dashboard/src/main/resources/io/dynamo/examples/dashboard/page"),
    ],
  });
  // Asking file by file leaves out the errors in older files that these import.
  const errors = paths.flatMap((path) => ts.getPreEmitDiagnostics(program, program.getSourceFile(path)));
  return ts.formatDiagnostics(ts.sortAndDeduplicateDiagnostics(errors), {
    getCurrentDirectory: () => root,
    getCanonicalFileName: (name) => name,
    getNewLine: () => "\n",
  });
}

const older = readFileSync(join(here, "older-files.txt"), "utf8").split("\n");
const files = scripts("").filter((file) => !older.includes(file));
const report = (await lint(files)) + checkTypes(files.filter((file) => !TEST.test(file)));
process.stderr.write(report);
process.exitCode = report ? 1 : 0;
