package io.dynamo.spring;

import jakarta.annotation.PreDestroy;
import jakarta.servlet.http.HttpSession;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Email;
import java.io.Serializable;
import java.security.Principal;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.SessionScope;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import org.springframework.web.servlet.view.RedirectView;

/** Uses the features of Spring that keep objects in the session. A user may have two sessions. */
@EnableAutoConfiguration
@RestController
@Import({IdentityProvider.class, FlowsApplication.Cart.class})
class FlowsApplication {
    @Autowired
    private Cart cart;

    @Autowired
    private ObjectProvider<FindByIndexNameSessionRepository<?>> sessions;

    record Order(@Email String mail, Integer amount) implements Serializable {}

    @SessionScope
    static class Cart implements Serializable {
        private static final long serialVersionUID = 1;
        private int items;

        int add() {
            return ++items;
        }

        @PreDestroy
        void empty() {
            items = 0;
        }
    }

    @Bean
    static UserDetailsService users() {
        return name ->
                User.withUsername(name).password("{noop}secret").roles("BUYER").build();
    }

    @Bean
    static SecurityFilterChain security(HttpSecurity http, @Value("${strict}") boolean isStrict) {
        return http.authorizeHttpRequests(requests -> requests.requestMatchers("/me")
                        .authenticated()
                        .anyRequest()
                        .permitAll())
                .csrf(csrf -> csrf.disable())
                .formLogin(Customizer.withDefaults())
                .oauth2Login(Customizer.withDefaults())
                .rememberMe(remember -> remember.key("shared"))
                .sessionManagement(management -> management.sessionConcurrency(
                        limit -> limit.maximumSessions(2).maxSessionsPreventsLogin(isStrict)))
                .build();
    }

    @GetMapping("/me")
    String me(Principal user) {
        return user.getName();
    }

    @GetMapping("/id")
    String id(HttpSession session) {
        return session.getId();
    }

    @GetMapping("/cart")
    int add() {
        return cart.add();
    }

    @GetMapping("/order")
    RedirectView order(@Valid Order order, BindingResult errors, RedirectAttributes redirect) {
        redirect.addFlashAttribute("errors", errors);
        return new RedirectView("/errors");
    }

    @GetMapping("/errors")
    String errors(Model model) {
        return ((BindingResult) model.getAttribute("errors")).getFieldError().getCode();
    }

    @GetMapping("/log-out-elsewhere")
    void logOutElsewhere(Principal user, HttpSession current) {
        sessions.getObject().findByPrincipalName(user.getName()).keySet().stream()
                .filter(id -> !id.equals(current.getId()))
                .forEach(sessions.getObject()::deleteById);
    }
}
