package io.dynamo.spring;

import jakarta.servlet.ServletContext;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.catalina.Globals;
import org.apache.catalina.WebResourceRoot;
import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.ApplicationContext;

/** Lists the listeners that a container knows, such as a {@code @WebListener}. The Servlet API has no call for that. */
final class ContainerListeners {

    private ContainerListeners() {}

    static Stream<?> of(ServletContext container, ApplicationContext beans) {
        Object resources = container.getAttribute(Globals.RESOURCES_ATTR);
        if (resources != null) {
            return Tomcat.listeners(resources);
        } else if (container.getClass().getName().startsWith("org.eclipse.jetty.ee11.")) {
            return Jetty.listeners(container);
        }
        return beans.getBeanProvider(ServletListenerRegistrationBean.class)
                .orderedStream()
                .filter(registration -> registration.isEnabled())
                .map(registration -> registration.getListener());
    }

    /** Is loaded only on Tomcat. */
    private static final class Tomcat {
        static Stream<?> listeners(Object resources) {
            var application = ((WebResourceRoot) resources).getContext();
            return Stream.of(application.getApplicationLifecycleListeners(), application.getApplicationEventListeners())
                    .filter(Objects::nonNull)
                    .flatMap(Stream::of);
        }
    }

    /** Is loaded only on Jetty. */
    private static final class Jetty {
        static Stream<?> listeners(ServletContext container) {
            return ServletContextHandler.getServletContextHandler(container).getEventListeners().stream();
        }
    }
}
