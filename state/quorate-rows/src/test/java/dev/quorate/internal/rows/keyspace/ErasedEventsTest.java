package dev.quorate.internal.rows.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.service.ChangeReport;
import dev.quorate.internal.service.WatchReply;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import org.junit.jupiter.api.Test;

/// Rule V11: otherwise a watch from an old position would get the messages of an erased entity.
class ErasedEventsTest {
    private final KeyChanges changes = new KeyChanges();
    private long index;

    private void report(String key, Bytes event) {
        changes.next(++index, index);
        changes.replay(KeyChanges.Feed.ENTITIES, Bytes.utf8(key), event);
    }

    private void write(String type, String key, String text) {
        report(
                key,
                EventContent.written(
                        new EntityRequest.Call(type, key, "Edit", 1, Bytes.utf8(text), null),
                        index,
                        Bytes.EMPTY));
    }

    private String kept() {
        changes.written(index);
        BytesWriter out = new BytesWriter();
        changes.write(out);
        return out.finish().toUtf8();
    }

    @Test
    void aWatchFromAnOldPositionGetsOnlyTheErasure() {
        write("ticket", "ada", "applied");
        report("ada", EventContent.erased("ticket", index));
        changes.written(index);

        WatchReply reply =
                changes.ofEntities()
                        .next(Bytes.utf8("ada"), new WatchRequest(0, 0, 0, false), index);

        assertThat(((ChangeReport.Changes) reply.report()).changes())
                .singleElement()
                .matches(one -> EventContent.isErasure(one.content()));
    }

    @Test
    void anErasureDropsTheEarlierEventsOfItsEntityAndAPurgeItsOwn() {
        write("ticket", "ada", "applied");
        write("user", "ada", "other type");
        write("ticket", "bob", "other key");
        assertThat(kept()).contains("applied");

        write("ticket", "ada", "same batch");
        report("ada", EventContent.erased("ticket", index));
        write("ticket", "ada", "later");
        report("cyd", EventContent.erased("ticket", index));
        assertThat(kept())
                .doesNotContain("applied", "same batch")
                .contains("other type", "other key", "later", "cyd");

        changes.forgetErasures();
        assertThat(kept()).doesNotContain("cyd").contains("later");
    }
}
