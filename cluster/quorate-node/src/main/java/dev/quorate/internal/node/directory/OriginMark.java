package dev.quorate.internal.node.directory;

import dev.quorate.internal.enrolment.Renaming;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Identifies the directory in which a node has last run. A copy of the files has another inode,
/// and a cloned volume another machine.
///
/// @param inode the directory's number in its file system, or its creation time where there is none
/// @param host the machine's name; empty if unknown
/// @param boot the kernel's boot id; empty if unknown
public record OriginMark(String inode, String host, String boot, String device) {
    private static final String MAGIC = "QRORIGN1";
    private static final String FILE = "origin";

    /// Compares a node's directory with the mark in it.
    public static Renaming.Origin compare(Path root) throws IOException {
        Path file = root.resolve(FILE);
        if (!Files.exists(file)) {
            return Renaming.Origin.UNKNOWN;
        }
        OriginMark saved =
                CheckedFile.parse(
                        file,
                        CheckedFile.read(file, MAGIC),
                        in ->
                                new OriginMark(
                                        in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF()));
        return saved.isSame(of(root)) ? Renaming.Origin.SAME : Renaming.Origin.OTHER;
    }

    /// Marks the directory as the one in which its node runs.
    public static void save(Path root) throws IOException {
        OriginMark mark = of(root);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (String field : List.of(mark.inode, mark.host, mark.boot, mark.device)) {
            out.writeUTF(field);
        }
        CheckedFile.write(root.resolve(FILE), MAGIC, bytes.toByteArray());
    }

    /// A new container has another host name, and a reboot may number the devices anew.
    boolean isSame(OriginMark now) {
        boolean isSameBoot = !boot.isEmpty() && boot.equals(now.boot);
        return inode.equals(now.inode)
                && (isSameBoot ? device.equals(now.device) : host.equals(now.host));
    }

    private static OriginMark of(Path root) throws IOException {
        boolean isUnix = DurableFiles.isPosix(root);
        return new OriginMark(
                String.valueOf(Files.getAttribute(root, isUnix ? "unix:ino" : "creationTime")),
                kernelValue("hostname"),
                kernelValue("random/boot_id"),
                isUnix ? String.valueOf(Files.getAttribute(root, "unix:dev")) : "");
    }

    /// Empty except on Linux. Java's own way to the host name can wait for DNS.
    private static String kernelValue(String name) {
        try {
            return String.join("", Files.readAllLines(Path.of("/proc/sys/kernel", name)));
        } catch (IOException _) {
            return "";
        }
    }
}
