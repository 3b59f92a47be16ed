module acme {
    requires dev.quorate.admin;
    requires java.net.http;

    opens acme to
            tools.jackson.databind;
}
