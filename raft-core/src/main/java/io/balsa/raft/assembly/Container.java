package io.balsa.raft.assembly;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Creates each service on first use, and records the order: a service comes after the services that it needs. */
final class Container implements Services {

    private final Map<Class<?>, Function<Services, ?>> makers;
    private final Map<Class<?>, Object> made = new LinkedHashMap<>();
    private final Deque<Class<?>> beingCreated = new ArrayDeque<>();

    Container(Map<Class<?>, Function<Services, ?>> makers) {
        this.makers = new LinkedHashMap<>(makers);
    }

    @Override
    public synchronized <T> T get(Class<T> type) {
        Object known = made.get(type);
        if (known != null) {
            return type.cast(known);
        }
        Function<Services, ?> maker = makers.get(type);
        if (maker == null) {
            throw new AssemblyException("no provider for " + type.getSimpleName() + whoNeedsIt());
        }
        if (beingCreated.contains(type)) {
            throw new AssemblyException("circular dependency on " + type.getSimpleName() + whoNeedsIt());
        }
        beingCreated.push(type);
        try {
            T service = type.cast(maker.apply(this));
            if (service == null) {
                throw new AssemblyException(
                        "the provider of " + type.getSimpleName() + " returned null" + whoNeedsIt());
            }
            made.put(type, service);
            return service;
        } catch (AssemblyException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new AssemblyException("cannot create " + type.getSimpleName() + ": " + e.getMessage(), e);
        } finally {
            beingCreated.pop();
        }
    }

    private String whoNeedsIt() {
        return beingCreated.isEmpty()
                ? ""
                : ", which is needed by "
                        + beingCreated.stream().map(Class::getSimpleName).collect(Collectors.joining(", needed by "));
    }

    @Override
    public boolean has(Class<?> type) {
        return makers.containsKey(type);
    }

    void makeAll() {
        List.copyOf(makers.keySet()).forEach(this::get);
    }

    /** The services in creation order. A service that is provided as several types appears once. */
    synchronized List<Object> services() {
        Set<Object> services = Collections.newSetFromMap(new IdentityHashMap<>());
        return made.values().stream().filter(services::add).collect(Collectors.toCollection(ArrayList::new));
    }

    /** The services of these types that have been created. */
    synchronized Set<Object> madeOf(Class<?>... types) {
        Set<Object> services = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Class<?> type : types) {
            Optional.ofNullable(made.get(type)).ifPresent(services::add);
        }
        return services;
    }
}
