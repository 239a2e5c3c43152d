package io.dynamo.spring;

import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.util.Collections;
import java.util.concurrent.Semaphore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves Spring Security's form login, and requests that a test can hold while they have their session. */
@EnableAutoConfiguration
@RestController
class LoginApplication {
    private final Semaphore held = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);

    record Item(String name) implements java.io.Serializable {}

    public static void main(String[] arguments) {
        SpringApplication.run(LoginApplication.class, arguments);
    }

    @Bean
    static SecurityFilterChain security(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> requests.requestMatchers("/test/*", "/actuator/**")
                        .permitAll()
                        .anyRequest()
                        .authenticated())
                .formLogin(Customizer.withDefaults())
                .build();
    }

    @GetMapping("/me")
    String me(Principal user, HttpSession session) {
        return user.getName()
                + Collections.list(session.getAttributeNames()).stream()
                        .filter(name -> session.getAttribute(name) instanceof Item)
                        .sorted()
                        .toList();
    }

    @GetMapping("/add")
    void add(@RequestParam("item") String item, HttpSession session) {
        session.setAttribute(item, new Item(item));
    }

    @GetMapping("/add-slowly")
    void addSlowly(@RequestParam("item") String item, HttpSession session) {
        held.release();
        released.acquireUninterruptibly();
        add(item, session);
    }

    @GetMapping("/test/await-held")
    void awaitHeld() {
        held.acquireUninterruptibly();
    }

    @GetMapping("/test/release")
    void release() {
        released.release();
    }
}
