package io.balsa.raft.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;

/**
 * Removes Balsa's SSL bundles from an in-memory test if their files cannot be read. The node does not need them, but Actuator reads
 * every bundle at startup. A readable bundle stays, because the application may use it too.
 */
record UnreadableSslBundles(Environment environment) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof SslProperties ssl) {
            for (String section : List.of("peers", "endpoint", "client")) {
                Binder.get(environment)
                        .bind("balsa." + section + ".ssl-bundle", String.class)
                        .ifBound(name -> {
                            removeIfUnreadable(name, ssl.getBundle().getPem(), PropertiesSslBundle::get);
                            removeIfUnreadable(name, ssl.getBundle().getJks(), PropertiesSslBundle::get);
                        });
            }
        }
        return bean;
    }

    private static <P> void removeIfUnreadable(String name, Map<String, P> bundles, Function<P, SslBundle> loader) {
        try {
            Optional.ofNullable(bundles.get(name)).map(loader).ifPresent(SslBundle::createSslContext);
        } catch (RuntimeException e) {
            bundles.remove(name);
            LoggerFactory.getLogger(UnreadableSslBundles.class)
                    .info("Cannot read the SSL bundle {}, so this test runs without it: {}", name, e.getMessage());
        }
    }
}
