package io.balsa.raft.examples.kvstore.state;

import io.balsa.raft.examples.kvstore.state.KvResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Applies commands deterministically: results depend only on the table and the command. */
record KvApplier(KvTable table, Consumer<KvCommand.Announce> announcements) {

    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?[0-9]{1,19}");

    KvResult apply(KvCommand command) {
        return switch (command) {
            case KvCommand.Stamped stamped -> onStamped(stamped);
            case KvCommand.Tick _ -> KvResult.of(Status.DONE);
            case KvCommand.Put put -> onPut(put);
            case KvCommand.PutExpiring expiring -> onPutExpiring(expiring);
            case KvCommand.Get get ->
                table.get(get.key())
                        .map(entry -> KvResult.of(Status.DONE, entry.value()))
                        .orElseGet(() -> KvResult.of(Status.ABSENT));
            case KvCommand.Delete delete -> KvResult.of(table.remove(delete.key()) ? Status.DONE : Status.ABSENT);
            case KvCommand.CompareAndSet set -> onCompareAndSet(set);
            case KvCommand.Increment increment -> onIncrement(increment);
            case KvCommand.Expire expire -> onExpire(expire);
            case KvCommand.Flush _ -> onFlush();
            case KvCommand.Batch batch -> onBatch(batch);
            case KvCommand.Announce announce -> onAnnounce(announce);
        };
    }

    private KvResult onStamped(KvCommand.Stamped command) {
        table.advanceTo(command.atMillis());
        return apply(command.command());
    }

    private KvResult onPut(KvCommand.Put command) {
        table.put(command.key(), KvEntry.lasting(command.value()));
        return KvResult.of(Status.DONE);
    }

    private KvResult onPutExpiring(KvCommand.PutExpiring command) {
        table.put(command.key(), new KvEntry(command.value(), table.now() + command.ttlMillis()));
        return KvResult.of(Status.DONE);
    }

    private KvResult onCompareAndSet(KvCommand.CompareAndSet command) {
        Optional<Bytes> actual = table.get(command.key()).map(KvEntry::value);
        if (!actual.equals(command.expect())) {
            return new KvResult(Status.MISMATCH, actual);
        }
        command.value()
                .ifPresentOrElse(
                        value -> table.put(command.key(), KvEntry.lasting(value)), () -> table.remove(command.key()));
        return KvResult.of(Status.DONE);
    }

    private KvResult onIncrement(KvCommand.Increment command) {
        Optional<KvEntry> before = table.get(command.key());
        long sum;
        try {
            sum = Math.addExact(before.map(KvApplier::numberIn).orElse(0L), command.by());
        } catch (NumberFormatException e) {
            return refused("the value is not a whole number of 64 bits");
        } catch (ArithmeticException e) {
            return refused("the sum would not fit into 64 bits");
        }
        Bytes value = Bytes.utf8(Long.toString(sum));
        table.put(
                command.key(), new KvEntry(value, before.map(KvEntry::expiresAt).orElse(KvEntry.NEVER)));
        return KvResult.of(Status.DONE, value);
    }

    /** Parses the value as a number. Unlike {@link Long#parseLong} alone, this accepts only ASCII digits. */
    private static long numberIn(KvEntry entry) {
        String text = entry.value().length() > 20 ? "" : entry.value().asText().orElse("");
        if (!WHOLE_NUMBER.matcher(text).matches()) {
            throw new NumberFormatException("not a whole number");
        }
        return Long.parseLong(text);
    }

    private static KvResult refused(String reason) {
        return KvResult.of(Status.REFUSED, Bytes.utf8(reason));
    }

    private KvResult onExpire(KvCommand.Expire command) {
        Optional<KvEntry> entry = table.get(command.key());
        long expiresAt = command.ttlMillis() == 0 ? KvEntry.NEVER : table.now() + command.ttlMillis();
        entry.ifPresent(present -> table.put(command.key(), new KvEntry(present.value(), expiresAt)));
        return KvResult.of(entry.isPresent() ? Status.DONE : Status.ABSENT);
    }

    private KvResult onFlush() {
        table.clear();
        return KvResult.of(Status.DONE);
    }

    private KvResult onBatch(KvCommand.Batch command) {
        List<KvResult> results = new ArrayList<>();
        Optional<String> refusal = table.allOrNothing(() -> firstRefusal(command.commands(), results));
        return refusal.map(KvApplier::refused).orElseGet(() -> KvResult.of(Status.DONE, KvCodec.encodeAll(results)));
    }

    /** Applies the commands in order, until one is refused or the results exceed the size limit of a value. */
    private Optional<String> firstRefusal(List<KvCommand> commands, List<KvResult> results) {
        int length = 0;
        for (KvCommand command : commands) {
            KvResult result = apply(command);
            results.add(result);
            length += KvCodec.sizeOf(result);
            String prefix = "nothing was changed, because of command " + results.size() + " of the batch: ";
            if (result.status() == Status.MISMATCH) {
                return Optional.of(prefix + "the key does not hold what is expected");
            }
            if (result.status() == Status.REFUSED) {
                return Optional.of(
                        prefix + result.value().flatMap(Bytes::asText).orElse(""));
            }
            if (length > KvCodec.MAX_VALUE_BYTES) {
                return Optional.of(prefix + "the results are too long together");
            }
        }
        return Optional.empty();
    }

    private KvResult onAnnounce(KvCommand.Announce command) {
        announcements.accept(command);
        return KvResult.of(Status.DONE);
    }
}
