package io.balsa.raft.explore;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.storage.EntryRun;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Serializes every field of an object as text, so that two cores with the same text behave identically from then on.
 * Fields are found by reflection, so a field added to the core cannot be overlooked. Values with an arbitrary origin
 * are written as differences: a time relative to now, and a Ready's number relative to the oldest pending Ready.
 */
final class CanonicalText {

    /** Classes that matter only for leases, membership changes and slow disks or links, which are not explored. */
    private static final Set<String> IGNORED_CLASSES =
            Set.of("Lease", "CatchUp", "ElectionTimer", "StoreTracker", "DiskMonitor", "VoteWait", "CommitStall");

    /** Heartbeat rounds matter only for reads, and the sizes of messages only for slow links. */
    private static final Set<String> IGNORED_FIELDS = Set.of("round", "confirmedRound", "largestMessageBytes");

    private static final Set<String> READY_NUMBERS = Set.of("lastReadyNumber", "number", "ownVoteReadyNumber");

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return fieldsOf(type);
        }
    };

    /**
     * The reference points for a server's times and Ready numbers.
     *
     * @param now the time on the server's clock
     * @param oldestNumber the number of the oldest Ready that waits for the disk; if no Ready waits, the next number
     * @param maxAge the age beyond which all timestamps are equivalent
     * @param ignoresSilence whether the time of the last contact with a peer is irrelevant
     */
    record Origin(long now, long oldestNumber, long maxAge, boolean ignoresSilence) {}

    private final Renaming renaming;
    private final Origin origin;
    private final StringBuilder text = new StringBuilder();
    private final Map<Object, Integer> seen;
    private boolean keysAreReadyNumbers; // true while the log's queue of pending writes is serialized

    private CanonicalText(Renaming renaming, Origin origin, Map<Object, Integer> seen) {
        this.renaming = renaming;
        this.origin = origin;
        this.seen = seen;
    }

    /** Returns the canonical text of a server's core or of its pending work. */
    static String of(Object value, Renaming renaming, Origin origin) {
        CanonicalText text = new CanonicalText(renaming, origin, new IdentityHashMap<>());
        text.write(value);
        return text.text.toString();
    }

    /** Returns the canonical text of a message. */
    static String of(Object message, Renaming renaming) {
        return of(
                message,
                renaming,
                new Origin(/* now= */ 0, /* oldestNumber= */ 0, /* maxAge= */ 0, /* ignoresSilence= */ false));
    }

    private void write(@Nullable Object value) {
        if (value instanceof NodeId id) {
            text.append('n').append(renaming.of(id.value()));
        } else if (value == null
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof String
                || value instanceof Enum<?>) {
            text.append(value);
        } else if (value instanceof byte[] bytes) {
            text.append(HexFormat.of().formatHex(bytes));
        } else if (value instanceof Optional<?> optional) {
            write(optional.isPresent() ? optional.get() : null);
        } else if (value instanceof OptionalLong optional) {
            text.append(optional);
        } else if (value instanceof Collection<?> collection) {
            text.append('[');
            collection.forEach(this::writeElement);
            text.append(']');
        } else if (value instanceof Map<?, ?> map) {
            writeMap(map);
        } else if (value instanceof EntryRun run) {
            text.append(run.kind()).append(run.firstIndex()).append('/').append(run.term());
            for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                text.append(',').append(new String(run.copyOfPayload(index), StandardCharsets.UTF_8));
            }
        } else if (!isIgnored(value)) {
            writeObject(value);
        }
    }

    /** Whether the value is constant during an exploration, or belongs to a feature that is not explored. */
    private static boolean isIgnored(Object value) {
        return value instanceof Membership
                || value instanceof CoreSettings
                || value instanceof RandomGenerator
                || IGNORED_CLASSES.contains(value.getClass().getSimpleName());
    }

    private void writeElement(@Nullable Object value) {
        write(value);
        text.append(';');
    }

    /** Writes the entries in an order that does not depend on the server ids. */
    private void writeMap(Map<?, ?> map) {
        List<String> entries = new ArrayList<>();
        map.forEach((key, value) -> {
            CanonicalText entry = new CanonicalText(renaming, origin, seen);
            entry.writeElement(key);
            entry.write(value);
            entries.add(entry.text.toString());
        });
        Collections.sort(entries);
        text.append(entries);
    }

    private void writeObject(Object value) {
        Class<?> type = value.getClass();
        if (!type.getName().startsWith("io.balsa.")) {
            throw new IllegalArgumentException("cannot serialize a " + type);
        }
        // The parts of a core refer to each other, so an object that was already written is written only as its class
        // name. Records are values, and are always written in full.
        if (!type.isRecord() && seen.putIfAbsent(value, seen.size()) != null) {
            text.append('^').append(type.getSimpleName());
            return;
        }
        text.append(type.getSimpleName()).append('{');
        for (Field field : FIELDS.get(type)) {
            writeField(value, field);
        }
        text.append('}');
    }

    private void writeField(Object owner, Field field) {
        String name = field.getName();
        if (origin.ignoresSilence && name.equals("lastHeardNanos")) {
            return;
        }
        try {
            if (field.getType() == long.class && name.endsWith("Nanos")) {
                text.append(Math.max(-origin.maxAge, field.getLong(owner) - origin.now));
            } else if (name.equals("writes") && owner.getClass().getSimpleName().equals("RaftLog")) {
                keysAreReadyNumbers = true;
                write(field.get(owner));
                keysAreReadyNumbers = false;
            } else if (READY_NUMBERS.contains(name) || (keysAreReadyNumbers && name.equals("key"))) {
                text.append(Math.max(-1, field.getLong(owner) - origin.oldestNumber));
            } else {
                write(field.get(owner));
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
        text.append(';');
    }

    static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
            for (Field field : at.getDeclaredFields()) {
                boolean included = !Modifier.isStatic(field.getModifiers())
                        && !field.isSynthetic()
                        && !IGNORED_FIELDS.contains(field.getName());
                if (included) {
                    field.setAccessible(true);
                    fields.add(field);
                }
            }
        }
        return fields;
    }
}
