package io.dynamo.examples.cart;

import io.dynamo.dashboard.http.Failures;
import io.dynamo.dashboard.http.Json;
import io.dynamo.dashboard.http.PageFiles;
import io.dynamo.dashboard.http.Problem;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpResponseException;
import java.nio.charset.StandardCharsets;

/** Sends JSON, errors and the files of the page. */
final class Responses {

    private Responses() {}

    static void json(Context ctx, Object body) {
        send(ctx, "application/json", body);
    }

    static void failure(Exception e, Context ctx) {
        String request = ctx.method() + " " + ctx.path();
        Problem problem = e instanceof HttpResponseException refused
                ? Problem.of(
                        refused.getStatus(),
                        "Refused",
                        refused.getStatus() == 404
                                ? "there is no route for " + request
                                : String.valueOf(e.getMessage()))
                : Failures.of(request, e);
        if (problem.status() == 503) {
            ctx.header("Retry-After", Failures.retryAfter(e));
        }
        send(ctx.status(problem.status()), Problem.CONTENT_TYPE, problem);
    }

    private static void send(Context ctx, String contentType, Object body) {
        ctx.header("Cache-Control", "no-store")
                .contentType(contentType)
                .result(Json.write(body).getBytes(StandardCharsets.UTF_8));
    }

    static Handler file(String name) {
        byte[] bytes = new PageFiles(Responses.class, "/page").read(name);
        return ctx -> {
            PageFiles.HEADERS.forEach(ctx::header);
            ctx.header("Cache-Control", "no-cache")
                    .contentType(PageFiles.contentType(name))
                    .result(bytes);
        };
    }
}
