package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Decodes each command as a stored value. Below library level 4, the codec misreads the script of a locale that is a map key. */
final class StoredKeys implements Application, StateMachine {

    record Labels(Map<Locale, String> labels) {}

    private static final Codec<Labels> CODEC = JacksonCodec.of(Labels.class);

    private String journal = "";

    @Override
    public StateMachine machine() {
        return this;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands("{\"labels\":{\"zh_TW_#Hant\":\"" + number + "\"}}");
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("{\"labels\":{\"de_CH\":\"sequel\"}}");
    }

    @Override
    public List<String> state() {
        return journal.lines().toList();
    }

    @Override
    public byte[] apply(Command command) {
        Locale key = CODEC.decode(command.data()).labels().keySet().iterator().next();
        String line = key.getLanguage() + ", script '" + key.getScript() + "'";
        journal += line + "\n";
        return Texts.bytes(line);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        byte[] captured = Texts.bytes(journal);
        return Optional.of(out -> out.write(captured));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        journal = Texts.text(in.readAllBytes());
    }
}
