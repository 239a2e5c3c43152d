package io.dynamo.examples.cart.service;

import com.fasterxml.jackson.databind.JsonMappingException;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.ValueException;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import io.javalin.validation.ValidationError;
import io.javalin.validation.ValidationException;
import java.util.Map;
import java.util.Objects;

/** Maps exceptions to HTTP statuses. */
final class ErrorResponses {
    private ErrorResponses() {}

    static void addTo(JavalinConfig config) {
        config.routes.exception(ValidationException.class, (e, ctx) -> invalid(e, ctx.status(400)));
        config.routes.exception(HttpResponseException.class, (e, ctx) -> refused(e, ctx.status(e.getStatus())));
        config.routes.exception(ArithmeticException.class, (e, ctx) -> refused(e, ctx.status(409)));
        config.routes.exception(LimitExceededException.class, (e, ctx) -> failed(e, ctx.status(409)));
        config.routes.exception(ValueException.class, (e, ctx) -> failed(e, ctx.status(500)));
        config.routes.exception(DynamoException.class, (e, ctx) -> failed(e, ctx.status(503)));
    }

    /** The outcome says whether a failed write may still take effect. */
    private static void failed(DynamoException e, Context ctx) {
        ctx.json(Map.of("error", String.valueOf(e.getMessage()), "outcome", e.outcome()));
    }

    private static void refused(RuntimeException e, Context ctx) {
        ctx.json(Map.of("error", String.valueOf(e.getMessage())));
    }

    private static String bodyOf(Context ctx) {
        if (ctx.method().equals(HandlerType.PUT)) {
            return "{\"quantity\": integer}";
        }
        return ctx.endpoint().path.endsWith("/move")
                ? "{\"from\": string}"
                : "{\"sku\": string, \"quantity\": integer}";
    }

    private static void invalid(ValidationException e, Context ctx) {
        var first = e.getErrors().entrySet().iterator().next();
        ValidationError<Object> error = first.getValue().get(0);
        String message = first.getKey() + " " + error.getMessage();
        if (first.getKey().equals("REQUEST_BODY")) {
            String field = error.exception() instanceof JsonMappingException json
                            && !json.getPath().isEmpty()
                    ? json.getPath().get(0).getFieldName()
                    : "body";
            message = field + " does not match " + bodyOf(ctx);
        }
        ctx.json(Map.of("error", message, "value", Objects.requireNonNullElse(error.value, "")));
    }
}
