package dev.quorate.bench.bank;

import dev.quorate.bench.load.ApplicationLoad;

/// What is measured. A load that is not in [#isSql] runs only on Quorate.
public enum BankLoad implements ApplicationLoad {
    READ("read", Call.READ, 64),
    UPDATE("update", Call.UPDATE, 64),
    UPDATE_ALONE("update", Call.UPDATE, 1),
    MIXED("nine reads to one update", Call.MIXED, 64),
    HOT_KEY("update of one hot key", Call.HOT_KEY, 64),
    TRANSFER("transfer", Call.TRANSFER, 64),
    TRANSFER_ALONE("transfer", Call.TRANSFER, 1),
    TRANSFERS_IN_FLIGHT("transfer, 40 in flight per thread", Call.TRANSFERS, 8),
    TPC_B("like TPC-B", Call.TPC_B, 64),
    TRANSFER_IN_SLOT("transfer within a slot", Call.TRANSFER_IN_SLOT, 64),
    LOCK_ALONE("lock and unlock", Call.LOCK, 1);

    public static final int ACCOUNTS = 100_000;
    public static final int TELLERS = 100;
    public static final int BRANCHES = 10;

    /// The transfers of one call of [Call#TRANSFERS].
    public static final int IN_FLIGHT = 40;

    /// What a thread repeats.
    public enum Call {
        READ,
        UPDATE,
        MIXED,
        HOT_KEY,
        TRANSFER,
        TRANSFERS,
        TPC_B,
        TRANSFER_IN_SLOT,
        LOCK
    }

    private final String label;
    public final Call call;
    private final int threads;

    BankLoad(String label, Call call, int threads) {
        this.label = label;
        this.call = call;
        this.threads = threads;
    }

    @Override
    public String label() {
        return label;
    }

    @Override
    public int threads() {
        return threads;
    }

    @Override
    public boolean isSql() {
        return call != Call.TRANSFERS && call != Call.TRANSFER_IN_SLOT && call != Call.LOCK;
    }
}
