package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Dynamo;
import io.dynamo.json.Counters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

class TracingTest {
    @Test
    void withoutARegistry_orWithoutMicrometer_callsWork() {
        var application = new ApplicationContextRunner()
                .withPropertyValues("dynamo.storage.engine=memory", "dynamo.request.timeout=10s")
                .withConfiguration(
                        AutoConfigurations.of(DynamoAutoConfiguration.class, DynamoObservationAutoConfiguration.class));

        for (var each : List.of(application, application.withClassLoader(new FilteredClassLoader("io.micrometer")))) {
            each.run(context -> assertThat(Counters.open(context.getBean(Dynamo.class), "likes")
                            .add("home", 1))
                    .isOne());
        }
    }

    @Test
    @Tag("nightly")
    void httpRequest_exportsOneTrace_withItsCalls() throws Exception {
        try (var context = SpringApplication.run(
                Traced.class,
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--management.observations.enable.spring.security=false",
                "--dynamo.storage.engine=memory",
                "--dynamo.request.timeout=10s")) {
            URI page = URI.create(
                    "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/like");

            var response = HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());

            assertThat(response.body()).isEqualTo("2, then an overflow");
            Exporter exporter = context.getBean(Exporter.class);
            SpanData request = exporter.request.get(30, TimeUnit.SECONDS);
            List<SpanData> calls = exporter.spans.stream()
                    .filter(span -> "likes".equals(attribute(span, "db.collection.name")))
                    .toList();
            assertThat(calls)
                    .extracting(SpanData::getName)
                    .containsExactly("add likes", "increment likes", "get likes", "add likes");
            assertThat(calls).allSatisfy(call -> {
                assertThat(call.getTraceId()).isEqualTo(request.getTraceId());
                assertThat(call.getParentSpanId()).isEqualTo(request.getSpanId());
                assertThat(call.getKind()).isEqualTo(SpanKind.CLIENT);
                assertThat(attribute(call, "db.system.name")).isEqualTo("dynamo");
                assertThat(call.getName()).startsWith(attribute(call, "db.operation.name"));
                assertThat(call + " "
                                + call.getEvents().stream()
                                        .map(e -> e.getAttributes())
                                        .toList())
                        .doesNotContain("secret");
            });
            assertThat(calls.get(3).getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
            assertThat(attribute(calls.get(3), "error.type")).isEqualTo(IllegalArgumentException.class.getName());
            assertThat(context.getBean(MeterRegistry.class)
                            .get("dynamo.calls")
                            .tags("db.collection.name", "likes", "db.operation.name", "get")
                            .timer()
                            .count())
                    .isOne();
        }
    }

    private static String attribute(SpanData span, String name) {
        return span.getAttributes().get(AttributeKey.stringKey(name));
    }

    @EnableAutoConfiguration
    static class Traced {
        @Bean
        RouterFunction<ServerResponse> like(Dynamo dynamo) {
            Counters likes = Counters.open(dynamo, "likes");
            return RouterFunctions.route()
                    .GET("/like", request -> {
                        likes.add("secret", 1);
                        long total = likes.async()
                                .increment("secret", 1)
                                .thenCompose(done -> likes.async().get("secret"))
                                .toCompletableFuture()
                                .join();
                        try {
                            return ServerResponse.ok().body("total " + likes.add("secret", Long.MAX_VALUE));
                        } catch (IllegalArgumentException e) {
                            return ServerResponse.ok().body(total + ", then an overflow");
                        }
                    })
                    .build();
        }

        @Bean
        SecurityFilterChain open(HttpSecurity http) {
            return http.build();
        }

        @Bean
        Exporter exporter() {
            return new Exporter();
        }

        /** The handlers that Spring Boot's tracing module would register. */
        @Bean
        ObservationHandler<?> tracing(Exporter exporter) {
            var otel = SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build()
                    .get("test");
            var tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), event -> {});
            var propagator = new OtelPropagator(ContextPropagators.noop(), otel);
            return new ObservationHandler.FirstMatchingCompositeObservationHandler(
                    new PropagatingReceiverTracingObservationHandler<>(tracer, propagator),
                    new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                    new DefaultTracingObservationHandler(tracer));
        }
    }

    static final class Exporter implements SpanExporter {
        final List<SpanData> spans = new CopyOnWriteArrayList<>();
        final CompletableFuture<SpanData> request = new CompletableFuture<>();

        @Override
        public CompletableResultCode export(Collection<SpanData> batch) {
            spans.addAll(batch);
            batch.stream().filter(span -> span.getKind() == SpanKind.SERVER).forEach(request::complete);
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return CompletableResultCode.ofSuccess();
        }
    }
}
