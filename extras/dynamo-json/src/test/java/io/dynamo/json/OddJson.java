package io.dynamo.json;

import java.util.List;

/** Paths and values that a careless or hostile client may send. */
final class OddJson {
    static final List<String> PATHS = List.of(
            "/new",
            "/set",
            "/set/1",
            "/n",
            "/list/0",
            "/log",
            "/tasks",
            "/tasks/1",
            "/tasks/1/a",
            "",
            "/",
            "//",
            "/~",
            "/~01",
            "/\0",
            "/語",
            "/a".repeat(63),
            "/a".repeat(64),
            "/".repeat(70_000),
            "/" + "x".repeat(70_000));
    static final List<String> VALUES = List.of(
            "",
            "null",
            "{}",
            "[]",
            "set",
            "NaN",
            "-0.0",
            "1e999999999",
            "1e-2147483647",
            "100e2147483647",
            "1e9999999999",
            "9".repeat(1_000),
            "9".repeat(999) + "e9",
            "[" + "9".repeat(996) + "e-1001]",
            "9".repeat(900_000),
            "\"\\ud800\"",
            "{\"\\ud800\":1}",
            "{\"\":{\"~/\":1}}",
            "[{\"" + "x".repeat(70_000) + "\":1}]",
            "[".repeat(400) + "]".repeat(400),
            "[".repeat(70_000),
            "{\"a\":".repeat(399) + 1 + "}".repeat(399));

    private OddJson() {}
}
