package dev.raftd.server.lifecycle.archive.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/// An element of a response from S3 or STS. A missing element has no name, text or children. Confined to one thread.
final class S3Xml {
    private static final S3Xml MISSING = new S3Xml(null);

    private final @Nullable Element element;

    private S3Xml(@Nullable Element element) {
        this.element = element;
    }

    /// Returns the root, which is missing if the bytes are not XML.
    static S3Xml parse(byte[] bytes) {
        // a server sends white space while it works, which XML forbids before the declaration
        int start = 0;
        while (start < bytes.length && Character.isWhitespace(bytes[start])) {
            start++;
        }
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            // without a handler, the parser prints its errors
            parser.setErrorHandler(new DefaultHandler());
            return new S3Xml(parser.parse(new ByteArrayInputStream(bytes, start, bytes.length - start)).getDocumentElement());
        } catch (SAXException | IOException e) {
            return MISSING;
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    String name() {
        return element == null ? "" : element.getLocalName();
    }

    List<S3Xml> children(String name) {
        List<S3Xml> children = new ArrayList<>();
        for (Node node = element == null ? null : element.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element child && name.equals(child.getLocalName())) {
                children.add(new S3Xml(child));
            }
        }
        return children;
    }

    S3Xml child(String name) {
        List<S3Xml> children = children(name);
        return children.isEmpty() ? MISSING : children.getFirst();
    }

    String text(String childName) {
        Element child = child(childName).element;
        return child == null ? "" : child.getTextContent();
    }
}
