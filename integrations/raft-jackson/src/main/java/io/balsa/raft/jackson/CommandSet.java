package io.balsa.raft.jackson;

import io.balsa.raft.internal.shared.adapter.LoggedCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.module.SimpleValueInstantiators;

/**
 * A set in a command. While that command runs, it iterates in the order in which it was encoded. Afterwards it is an ordinary hash set,
 * because a declared state may keep it, and a restored replica then has one too (ADR 298).
 */
final class CommandSet extends HashSet<@Nullable Object> {

    private static final long serialVersionUID = 1L;

    private final transient LoggedCommand command;
    private transient Collection<@Nullable Object> order = new ArrayList<>(); // a linked set from the first removal on

    private CommandSet(LoggedCommand command) {
        this.command = command;
    }

    /** The empty set that this thread decodes a {@code Set} or a {@code HashSet} into. */
    static Set<@Nullable Object> forDecoding() {
        LoggedCommand command = LoggedCommand.decoding();
        return command == null ? new HashSet<>() : new CommandSet(command);
    }

    static SimpleModule module() {
        SimpleModule module = new SimpleModule(CommandSet.class.getName());
        module.setValueInstantiators(new SimpleValueInstantiators() {
            @Override
            public ValueInstantiator modifyValueInstantiator(
                    DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator standard) {
                return bean.getBeanClass() != HashSet.class
                        ? standard
                        : new ValueInstantiator.Delegating(standard) {
                            @Override
                            public ValueInstantiator createContextual(
                                    DeserializationContext context, BeanDescription.Supplier description) {
                                return this;
                            }

                            @Override
                            public Object createUsingDefault(DeserializationContext context) {
                                return forDecoding();
                            }
                        };
            }
        });
        return module;
    }

    /** The set that earlier levels decode, whose order stored keys have. */
    Set<@Nullable Object> inHashOrder() {
        HashSet<@Nullable Object> copy = new HashSet<>();
        forEach(copy::add); // addAll would be the same, but the copying constructor chooses another capacity
        return copy;
    }

    private boolean isOrdered() {
        return command != null && !command.hasEnded(); // null in a copy that Java has deserialized
    }

    @Override
    public boolean add(@Nullable Object element) {
        return super.add(element) && (!isOrdered() || order.add(element));
    }

    @Override
    public boolean remove(@Nullable Object element) {
        if (isOrdered() && contains(element)) {
            order = order instanceof Set ? order : new LinkedHashSet<>(order);
            order.remove(element);
        }
        return super.remove(element);
    }

    @Override
    public void clear() {
        order = new ArrayList<>();
        super.clear();
    }

    @Override
    public Iterator<@Nullable Object> iterator() {
        if (!isOrdered()) {
            return super.iterator();
        }
        boolean isOverList = !(order instanceof Set);
        Iterator<@Nullable Object> elements = order.iterator();
        return new Iterator<>() {
            private @Nullable Object last;

            @Override
            public boolean hasNext() {
                return elements.hasNext();
            }

            @Override
            public @Nullable Object next() {
                last = elements.next();
                return last;
            }

            @Override
            public void remove() {
                if (!isOverList) {
                    elements.remove();
                }
                CommandSet.this.remove(last);
            }
        };
    }

    @Override
    public Spliterator<@Nullable Object> spliterator() {
        return isOrdered()
                ? Spliterators.spliterator(this, Spliterator.DISTINCT | Spliterator.ORDERED)
                : super.spliterator();
    }

    @Override
    public @Nullable Object[] toArray() {
        return isOrdered() ? order.toArray() : super.toArray();
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] array) {
        return isOrdered() ? order.toArray(array) : super.toArray(array);
    }

    @Override
    public Object clone() {
        CommandSet copy = new CommandSet(command);
        copy.addAll(this);
        return copy;
    }
}
