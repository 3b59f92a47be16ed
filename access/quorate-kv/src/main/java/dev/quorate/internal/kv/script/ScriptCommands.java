package dev.quorate.internal.kv.script;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;

/// Executes the commands that a script calls.
public interface ScriptCommands {
    /// Executes a command.
    ///
    /// @param words its name and arguments
    Reply execute(List<Bytes> words);

    /// `redis.acl_check_cmd`: 1 if the user may execute a command, 0 if not, or an error if the
    /// request is invalid.
    Reply permits(List<Bytes> words);
}
