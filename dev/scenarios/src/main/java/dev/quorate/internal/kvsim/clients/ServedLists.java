package dev.quorate.internal.kvsim.clients;

import dev.quorate.internal.kvsim.clients.ClientLists.Append;
import dev.quorate.internal.kvsim.clients.ClientLists.Content;
import dev.quorate.node.Json;
import dev.quorate.node.Procedures;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.TransactionalState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The lists of [ClientLists] as a service. The answer to a command is the new size of its list.
public final class ServedLists
        implements TransactionalState<Append, Content, List<Long>, Map<String, List<Long>>> {
    public static final Service<Append, Content, List<Long>> SERVICE =
            Json.service(ClientLists.TYPE, ServedLists::new);

    public static final Procedures PROCEDURES =
            ClientLists.procedures(
                    (tx, key, number) -> tx.write(SERVICE, key, new Append(number)).getFirst());

    private final Map<String, List<Long>> lists = new TreeMap<>();

    @Override
    public List<Long> apply(ServiceCommand<Append> append) {
        if (append.command().number() < 0) {
            throw new CommandRefused("negative");
        }
        List<Long> list = lists.computeIfAbsent(append.key(), _ -> new ArrayList<>());
        list.add(append.command().number());
        return List.of((long) list.size());
    }

    @Override
    public List<Long> query(String key, Content query) {
        return lists.getOrDefault(key, List.of());
    }

    @Override
    public Map<String, List<Long>> save() {
        return lists;
    }

    @Override
    public void load(Map<String, List<Long>> saved) {
        add(saved);
    }

    @Override
    public Collection<String> keys() {
        return lists.keySet();
    }

    @Override
    public Map<String, List<Long>> save(String key) {
        return lists.containsKey(key) ? Map.of(key, query(key, new Content())) : Map.of();
    }

    @Override
    public void add(Map<String, List<Long>> saved) {
        saved.forEach((key, list) -> lists.put(key, new ArrayList<>(list)));
    }

    @Override
    public void remove(String key) {
        lists.remove(key);
    }
}
