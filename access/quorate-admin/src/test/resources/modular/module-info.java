module acme {
    requires dev.quorate.admin;
    requires java.net.http;

    exports acme.api;

    opens acme to
            tools.jackson.databind;
}
